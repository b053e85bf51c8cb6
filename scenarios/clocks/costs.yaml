about: >
  Checks that an event costs one disk sync and that a retry costs none. A retry returns the same event and does
  not resend the message. Each message takes 1 ms.
protocol: clocks
nodes: [A, B]
network: { latency: 1ms }
disk: { fsync: 2ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: send B }
  - { at: 500ms, by: c1, do: send B }
matrix:
  case:
    calm: { expect.measured: { messages_per_request: 1, latency: 3.9ms..4.1ms } }
    # (102 + 4) / 2 ms.
    lost reply:
      faults: [{ cut: A -> c1, at: 0s, until: 50ms }]
      expect.measured: { messages_per_request: 1, latency: 52.9ms..53.1ms }
    # A message is 3 ms old when it arrives. It is accepted if it is then at most `max_offset` ahead.
    just in time:
      nodes: [{ name: A, clock: { skew: +503ms } }, B]
      expect.measured: { too_far_ahead: 0% }
    too far ahead:
      nodes: [{ name: A, clock: { skew: +504ms } }, B]
      expect.measured: { too_far_ahead: 100% }
run: { for: 1s, seeds: 0..10 }
expect: { always: all }
