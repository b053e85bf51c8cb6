about: >
  Measures the messages and time needed to decide a single proposal. Each message takes 1 ms. Without a crash,
  none of the termination methods has to wait for a timer; with a crash, the cost is the time spent waiting for
  the crashed node.
protocol: ben_or
nodes: [A, B, C]
config: { timeout: 50ms, heartbeat: 10ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 0, expect: value 0 }
matrix:
  case:
    # Each node sends its report, its vote and its decision to the two others. A's report gives B and C a
    # majority, so A has their reports and votes after one round trip.
    coin: { expect.measured: { messages_per_request: 18, latency: 1.9ms..2.1ms } }
    alone: { nodes: [A], expect.measured: { latency: 0ms } }
    # Nodes that wait for everyone need one more step, in which B and C exchange their reports. The failure
    # detector adds one heartbeat from each node.
    timeout: { config.termination: timeout, expect.measured: { messages_per_request: 18, latency: 2.9ms..3.1ms } }
    detector: { config.termination: detector, expect.measured: { messages_per_request: 24, latency: 2.9ms..3.1ms } }
    # Both phases time out.
    timeout, crash:
      config.termination: timeout
      faults: [{ crash: C, at: 0s }]
      expect.measured: { latency: 99.9ms..100.1ms }
    # C starts late. It is suspected once, after 50 ms, and then both nodes vote.
    detector, crash:
      config.termination: detector
      nodes: [A, B, { name: C, start: later }]
      faults: [{ start: C, at: 100ms }]
      expect.eventually: ~
      expect.measured: { latency: 50.9ms..51.1ms }
run: { for: 500ms, seeds: 0..10 }
expect:
  always: all
  eventually: { termination: 200ms }
