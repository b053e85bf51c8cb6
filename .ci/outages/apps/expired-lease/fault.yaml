# The symptom: INV[0-9]+ is filed in place
faults: [{ pause: web1, when: { effect: [4, 6, 8], node: web1, from: 1s, until: 34s }, lasting: 30s }]
run: { for: 36s, seeds: 3 }
