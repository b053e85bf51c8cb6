about: >-
  A proposer is cut off when only its own acceptor has accepted its values. The other
  nodes choose different values, and then it reconnects. Which of two reported values
  might have been chosen?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 1ms }
clients: { count: 2, timeout: 5s }
script:
  - { at: 100ms, by: c1, do: propose 1 7 }
  - { at: 400ms, by: c2, do: propose 1 8 }
  - { at: 5100ms, by: c1, do: propose 2 8 }
  - { at: 5400ms, by: c2, do: propose 2 7 }
faults:
  - { partition: "n0 | n1,n2", at: 175ms, until: 1500ms }
  - { partition: "n0,n2 | n1", at: 1500ms, until: 4500ms }
  - { link: all, latency: 1ms..30ms, at: 1500ms, until: 4500ms }
  - { partition: "n0 | n1,n2", at: 5175ms, until: 6500ms }
  - { partition: "n0,n2 | n1", at: 6500ms, until: 9500ms }
  - { link: all, latency: 1ms..30ms, at: 6500ms, until: 9500ms }
run: { for: 9500ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
