protocol: two_phase_commit
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: "transaction B,C", expect: committed }
  - { at: 3s, through: A, do: "transaction B,C", expect: aborted }
faults:
  - { crash: C, at: 2s, until: 4s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
