about: >-
  All messages between nodes are lost for one second. What does the proposer do when it
  gets no reply, not even a rejection?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 4s }
script:
  - { at: 100ms, through: n0, do: propose 1 7, expect: value 7 }
faults:
  - { partition: n0 | n1 | n2, at: 50ms, until: 1s }
run: { for: 4200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
