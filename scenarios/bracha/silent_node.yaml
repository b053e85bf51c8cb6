about: >
  D sends nothing at all, as if it had crashed. The other three nodes are enough for every quorum, and they
  deliver each other's broadcasts.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 3s }
faults:
  - { byzantine: D, how: mute, at: 0ms }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered]
