# The symptom: a server is already running
faults: [{ kill: web, at: 2s, until: 3s }]
run: { for: 5s, seeds: 1 }
