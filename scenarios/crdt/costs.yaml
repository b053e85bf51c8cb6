about: >
  Measures the cost of propagating an update. A delta is resent until it is acknowledged, is never sent back to
  where it came from, and is kept only while some replica still needs it. After that, the replicas send nothing.
protocol: crdt
nodes: [A, B]
config: { anti_entropy: 100ms }
network: { latency: 1ms }
script:
  - { at: 150ms, through: A, do: add x, expect: ok }
matrix:
  case:
    # The delta and its acknowledgement, sent in A's next anti-entropy round at 200 ms.
    delta: { expect.measured: { messages_per_request: 2, redundant: 0%, spreading: 50.9ms..51.1ms, deltas: 0 } }
    # A sends its state in each of the nine rounds from 200 ms on, and B does so from 300 ms on. Only the first
    # message contains anything new.
    state:
      config.spread: state
      expect.measured: { messages_per_request: 17, redundant: 94%..95%, spreading: 50.9ms..51.1ms, deltas: 0 }
    # The second delta contains only the second update, whatever its type.
    several updates:
      script:
        - { at: 50ms, through: A, do: add x }
        - { at: 50ms, through: A, do: increment 1 }
        - { at: 50ms, through: A, do: write 1 }
        - { at: 350ms, through: B, do: add y }
      expect.measured: { messages_per_request: 1, redundant: 0%, deltas: 0 }
    # Each replica forwards the update to all but the one that it came from, so three or four of the six links
    # carry it.
    three replicas:
      nodes: [A, B, C]
      run.for: 3s
      expect.measured: { messages_per_request: 6..8, deltas: 0, full_state_sent: 0% }
    # A retry gets a reply, but does not cause another update.
    lost reply:
      clients: { count: 1, retry: 100ms }
      script: [{ at: 0s, by: c1, do: add x }]
      faults: [{ cut: A -> c1, at: 0s, until: 50ms }]
      expect.measured: { messages_per_request: 2, latency: 101.9ms..102.1ms }
    # A keeps its last thousand updates for B.
    long away:
      config.type: g_counter
      script: ~
      clients: { count: 1, think: 0ms, mix: { increment: 100% } }
      network.latency: 400us
      faults: [{ crash: B, at: 0s }]
      expect.measured: { deltas: 1_000 }
run: { for: 1050ms, seeds: 0..5 }
expect: { always: all }
