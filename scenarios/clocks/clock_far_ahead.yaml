about: >
  A's wall clock is an hour ahead, so the other nodes drop its messages. This keeps their hybrid times close to
  their wall clocks. If they accepted the messages, every hybrid clock would jump an hour ahead and could not be
  set back.
protocol: clocks
nodes: [{ name: A, clock: { skew: +1h } }, B, C]
config: { max_offset: 500ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 3, rate: 50/s, mix: { work: 30%, send: 70% } }
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [too_far_ahead]
