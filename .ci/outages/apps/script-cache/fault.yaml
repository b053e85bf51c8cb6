# The symptom: POST web/tickets: status 500
faults: [{ kill: db, at: 2s, until: 3s }]
run: { for: 5s, seeds: 1 }
