about: >-
  Two proposers each have their value accepted by one acceptor. The reply to the first
  proposer arrives several ballots later. In which ballot must a majority have accepted
  the value?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 100us }
clients: { count: 2, timeout: 4s }
script:
  - { at: 100ms, by: c1, do: propose 1 7 }
  - { at: 110ms, by: c2, do: propose 1 8 }
faults:
  - { cut: n0 -> n1, at: 0ms, until: 145ms }
  - { cut: n1 -> n2, at: 0ms, until: 1500ms }
  - { cut: n1 -> n0, at: 165ms, until: 4s }
  - { cut: n0 -> n1, at: 175ms, until: 4s }
  - { link: n2 -> n0, latency: 200ms..900ms, duplicate: 100%, at: 175ms, until: 195ms }
  - { link: n0 -> n2, latency: 60ms, loss: 50%, at: 200ms, until: 1500ms }
  - { cut: n0 -> n2, at: 1500ms, until: 4s }
run: { for: 4s, seeds: 0..60 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
