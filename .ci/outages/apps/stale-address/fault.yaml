# The symptom: GET proxy/index.html: status 50[24]
faults: [{ upgrade: api, at: 2s, until: 3s, config: { address: 10.0.0.77 } }]
run: { for: 5s, seeds: 1 }
