# The symptom: version .* is damaged
faults: [{ crash: origin, when: { effect: [3, 4, 5, 6], node: origin, from: 1s, until: 8s }, lasting: 4s }]
run: { for: 9s, seeds: 4 }
