about: >
  How much of what replicas send each other is known to the receiver already. A replica that sends its whole state repeats
  nearly everything; deltas are repeated only until they are acknowledged, and where two replicas have the same news for a
  third one.
protocol: crdt
nodes: [A, B, C, D, E]
config: { type: or_set, anti_entropy: 100ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 5, rate: 10/s, keys: 200, until: 8s, mix: { add: 80%, remove: 20% } }
matrix:
  clients.rate: [1/s, 10/s, 100/s]
  spread:
    state: { config.spread: state, expect.measured: { redundant: 94%..100% } }
    delta: { config.spread: delta, expect.measured: { redundant: 70%..78% } }
measure: [redundant]
run: { for: 10s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 1s, same_state: 10s }
