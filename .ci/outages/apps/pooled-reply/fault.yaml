# The symptom: user .* was shown
faults: [{ pause: db, at: 2s, until: 6s }]
run: { for: 9s, seeds: 1 }
