about: >-
  A deletes a key while it is cut off, and collects the tombstone. C then hears from A, and afterwards from B, which still
  has the key.
protocol: chitchat
nodes: [A, B, C]
config: { grace_period: 1500ms }
network: { latency: 5ms }
script:
  - { at: 100ms, through: A, do: put y 1 }
  - { at: 200ms, through: A, do: put x 2 }
  - { at: 3100ms, through: A, do: delete x }
faults:
  - { partition: "A, B | C", at: 0s, until: 3s }
  - { partition: "A | B | C", at: 3s, until: 6200ms }
  - { partition: "A, C | B", at: 6200ms, until: 6700ms }
  - { partition: "A | B, C", at: 6700ms, until: 9s }
run: { for: 40s, seeds: 0..4 }
expect:
  eventually: { converged: 30s }
