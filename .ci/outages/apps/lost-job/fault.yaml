# The symptom: was accepted, but is not done
faults: [{ kill: worker, when: { effect: [1, 2], node: worker, from: 1s, until: 4s }, lasting: 1s }]
run: { for: 6s, seeds: 2 }
