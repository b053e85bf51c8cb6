about: >
  Shows when wall clocks can order two events that are a millisecond apart. A message leads from the first event
  to the second. If the clocks are accurate to a microsecond, their readings give the right order. If each is
  off by up to 2 ms, they often give the wrong one. If the message takes 5 ms, the order is always right again,
  because two such clocks differ by at most 4 ms.
protocol: clocks
nodes: [A, B]
network: { latency: 1ms }
clock: { skew: 0ms..2ms }
clients: { count: 1, think: 1ms, from: 10ms, mix: { send: 100% } }
matrix:
  case:
    clocks right to 1us: { clock.skew: 0us..1us, expect: { always: [lamport_order] } }
    clocks wrong by 2ms: { clock.skew: 0ms..2ms }
    and a delay of 5ms: { clock.skew: 0ms..2ms, network.latency: 5ms, expect: { always: [lamport_order] } }
measure: effect_before_cause
run: { for: 50ms, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [effect_before_cause]
