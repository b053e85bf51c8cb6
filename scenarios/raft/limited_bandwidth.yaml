about: >
  Raft runs over links and nodes with limited capacity. Each link carries 1 Mbit/s and delivers messages in order. It
  drops everything for a tenth of a second, and the connection is reset every two seconds. A node takes 200 us to
  handle each message.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network:
  latency: 1ms..10ms
  bandwidth: 1Mbit/s
  ordered: true
  loss: 2%
  bursts: 100ms
  resets: 2s
  processing: 200us
disk: { fsync: 2ms }
clients: { count: 3, rate: 100/s, timeout: 1s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [leader_deposed]
