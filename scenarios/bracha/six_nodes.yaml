about: >
  One of six nodes equivocates. Three echoes are a quorum among four nodes, but six nodes need four echoes,
  because otherwise two different values could both reach a quorum.
# Fails with --set config.flaw=echo_2f_plus_1.
protocol: bracha
nodes: [A, B, C, D, E, F]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 6, rate: 10/s, timeout: 2s, until: 2s }
faults:
  - { byzantine: F, how: equivocate, at: 0ms }
run: { for: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered]
