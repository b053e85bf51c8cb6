about: >
  Measures how often wall clocks show a message being received before it was sent, for different network delays
  and clock skews. This never happens when the delay is greater than the largest possible difference between two
  clocks. When the skew is much greater than the delay, it happens to almost half of all messages. A longer
  delay therefore makes the order more certain, not less.
protocol: clocks
nodes: 5
network: { latency: 4ms }
clock: { skew: 0ms..10ms }
clients: { count: 5, rate: 50/s, from: 1s, mix: { work: 30%, send: 70% } }
matrix:
  network.latency: [0ms, 4ms, 8ms, 12ms, 16ms, 20ms]
  clocks wrong by:
    2ms: { clock.skew: 0ms..2ms }
    5ms: { clock.skew: 0ms..5ms }
    10ms: { clock.skew: 0ms..10ms }
    50ms: { clock.skew: 0ms..50ms }
measure: [effect_before_cause, wrong_order]
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
