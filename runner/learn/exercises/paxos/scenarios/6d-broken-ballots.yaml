about: >-
  Nodes are cut off at arbitrary points in their ballots, and messages are reordered.
  Which value does a proposer send, and may it change that value within a ballot?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..30ms, reorder: 10% }
disk: { fsync: 2ms }
clients: { count: 3, think: 1ms..30ms, timeout: 1500ms, until: 2500ms, mix: { propose: 1 } }
faults:
  - { partition: it | rest, when: { message: message, chance: 10%, after: 0ms..20ms, every: 400ms, until: 2500ms }, lasting: 200ms..500ms }
run: { for: 3s, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
