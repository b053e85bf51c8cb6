about: >
  Shows why n > 3f is required: two of four nodes are Byzantine and equivocate in the same way. B sees one value
  echoed by A, D and itself, while C sees a different value echoed by A, D and itself. Both follow the protocol,
  yet they deliver different values.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms, duplicate: 5%, reorder: 5% }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 3s }
faults:
  - { byzantine: "A,D", how: equivocate, towards: C, at: 0ms }
run: { for: 6s, seeds: 0..1_000 }
expect: { violated: [agreement] }
