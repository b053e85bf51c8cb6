about: >-
  Four clients propose values for the same slots at the same time, and all of them need
  a reply. Once an acceptor has made a promise, which ballots may it accept?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..30ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 1ms..30ms, timeout: 3s, until: 600ms, mix: { propose: 1 } }
run: { for: 3700ms, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
  answered_within: 3s
