about: >
  The two sides of a partition declare each other dead. Members keep pinging dead members too, so the sides find each
  other again when the partition heals.
protocol: swim
nodes: [A, B, C, D, E, F]
network: { latency: 1ms..10ms }
faults:
  - partition: A,B,C | D,E,F
    at: 1s
    until: 6s
run: { for: 15s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { completeness: 8s, accuracy: 8s }
  sometimes: [declared_dead, refuted]
