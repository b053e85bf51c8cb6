about: >
  D equivocates: it sends one value to some nodes and a different value to the rest. It does this both for its
  own broadcasts and for those of other nodes. Honest nodes never become ready for both values, because any two
  echo quorums have an honest node in common.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 3s }
faults:
  - { byzantine: D, how: equivocate, at: 0ms }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered]
