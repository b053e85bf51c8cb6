about: >
  Compares wall clocks with three logical clocks on a short chain of messages. A sends a message to B, and B
  then sends one to C, which has meanwhile done some local work. B's clock is 50 ms behind, so according to the
  wall clocks B receives the message before A sends it. Every logical clock gets the order right. C's first
  event is concurrent with the others, which its vector time shows but its Lamport time does not.
protocol: clocks
nodes: [A, { name: B, clock: { skew: -50ms } }, C]
network: { latency: 5ms }
script:
  - { at: 100ms, through: A, do: send B, expect: ok }
  - { at: 110ms, through: C, do: work, expect: ok }
  - { at: 120ms, through: B, do: send C, expect: ok }
run: { for: 200ms, seeds: 0..1 }
expect:
  always: all
  sometimes: [effect_before_cause, concurrent]
