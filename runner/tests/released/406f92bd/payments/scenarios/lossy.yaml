about: >
  Payments go from one bank to another while messages are lost and duplicated and both banks crash.
protocol: payments
nodes: [sender, receiver]
network: { latency: 1ms..20ms, loss: 2%, duplicate: 2% }
disk: { fsync: 1ms..10ms }
clients: { count: 3, rate: 50/s, until: 6s }
faults:
  - { crash: receiver, at: 2s, until: 3s }
  - { crash: sender, at: 4s, until: 5s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: [credited_once]
  eventually: { all_credited: 4s, reply: 2s }
  sometimes: [sent_again]
