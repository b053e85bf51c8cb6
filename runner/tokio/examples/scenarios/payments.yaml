about: >
  Tellers send payments to a bank over HTTP while the network is slow, lossy and partitioned. The bank's disk slows
  down, and then the bank crashes.
protocol: http_payments
nodes: [bank, teller1, teller2]
network: { latency: 1ms..20ms, loss: 1% }
disk: { fsync: 1ms..10ms }
clients: { count: 3, rate: 30/s, timeout: 2s, until: 6s }
faults:
  - { partition: "bank,teller1 | teller2", at: 1s, until: 2s }
  - { link: all, latency: 100ms..400ms, at: 2500ms, until: 3500ms }
  - { disk_slow: bank, fsync: 50ms..200ms, at: 2500ms, until: 3900ms }
  - { crash: bank, at: 4s, until: 4500ms }
run: { for: 20s, seeds: 0..1_000 }
expect:
  always: [credited_once]
  eventually: { confirmed_is_credited: 5s, reply: 5s }
