# The symptom: GET inbox/messages/.*: status 404
faults: [{ crash: broker, at: 2s, until: 3s }]
run: { for: 5s, seeds: 1 }
