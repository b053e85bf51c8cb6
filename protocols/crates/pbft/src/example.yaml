protocol: pbft
nodes: [A, B, C, D]
clients: { timeout: 3s }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: B, do: put balance 100, expect: done }
  - { at: 3s, through: C, do: get balance, expect: 100 }
  - { at: 4s, through: C, do: cas balance 50 20, expect: differs }
faults:
  - { byzantine: D, how: equivocate, at: 0s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
