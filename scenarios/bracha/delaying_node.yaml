about: >
  Every message from D is delayed by a second, which is longer than any reasonable timeout. No quorum needs D,
  so the delay makes no difference.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 3s }
faults:
  - { byzantine: D, how: late, late: 1s, at: 0ms }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered]
