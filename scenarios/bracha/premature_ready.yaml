about: >
  D sends `Ready` for every value as soon as it receives it, before any honest node could. It takes f + 1
  `Ready` messages to persuade an honest node, so one Byzantine node is not enough.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 3s }
faults:
  - { byzantine: D, how: ready_at_once, at: 0ms }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered]
