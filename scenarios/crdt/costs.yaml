about: >
  The cost of spreading. A delta is sent until it is acknowledged, never back to where it came from, and kept only while
  some replica lacks it. Then the replicas are silent.
protocol: crdt
nodes: [A, B]
config: { anti_entropy: 100ms }
network: { latency: 1ms }
script:
  - { at: 150ms, through: A, do: add x, expect: ok }
matrix:
  case:
    # The delta and its acknowledgement, at the next turn of A: at 200 ms.
    delta: { expect.measured: { messages_per_request: 2, redundant: 0%, spreading: 50.9ms..51.1ms, deltas: 0 } }
    # A sends its state at each of the nine turns from 200 ms on, and B from 300 ms on. Only the first is news.
    state:
      config.spread: state
      expect.measured: { messages_per_request: 17, redundant: 94%..95%, spreading: 50.9ms..51.1ms, deltas: 0 }
    # The second delta has the second update alone, of whichever type.
    several updates:
      script:
        - { at: 50ms, through: A, do: add x }
        - { at: 50ms, through: A, do: increment 1 }
        - { at: 50ms, through: A, do: write 1 }
        - { at: 350ms, through: B, do: add y }
      expect.measured: { messages_per_request: 1, redundant: 0%, deltas: 0 }
    # Each replica passes the update on to those that it did not come from: three or four of the six links carry it.
    three replicas:
      nodes: [A, B, C]
      run.for: 3s
      expect.measured: { messages_per_request: 6..8, deltas: 0, sent_everything: 0% }
    # A retry is answered, and is no further update.
    lost reply:
      clients: { count: 1, retry: 100ms }
      script: [{ at: 0s, by: c1, do: add x }]
      faults: [{ cut: A -> c1, at: 0s, until: 50ms }]
      expect.measured: { messages_per_request: 2, latency: 101.9ms..102.1ms }
    # A keeps the last thousand of its updates for B.
    long away:
      config.type: g_counter
      script: ~
      clients: { count: 1, think: 0ms, mix: { increment: 100% } }
      network.latency: 400us
      faults: [{ crash: B, at: 0s }]
      expect.measured: { deltas: 1_000 }
run: { for: 1050ms, seeds: 0..5 }
expect: { always: all }
