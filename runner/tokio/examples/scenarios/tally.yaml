about: >
  Clients add to counters over HTTP while the network is partitioned and the counter and audit services crash in turn.
protocol: tally
nodes: [tally, audit, tester]
network: { latency: 1ms..20ms, loss: 1% }
clients: { count: 4, rate: 20/s, timeout: 2s, until: 4s }
faults:
  - { partition: "tally | audit,tester", at: 1s, until: 1500ms }
  - { crash: tally, at: 2s, until: 2500ms }
  - { crash: audit, at: 3s, until: 3200ms }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: [linearizable]
