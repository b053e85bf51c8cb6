about: >
  An edit is confirmed after one sync, and reaches the other node one hop later. Nodes that have the same edits
  exchange only one report per interval. The last reply is lost in a crash, and the retry does not insert its word a
  second time.
protocol: shared_text
nodes: [A, B]
config: { anti_entropy: 200ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 300ms }
script:
  - { at: 50ms, through: A, do: type ab at 0, expect: value done }
  - { at: 80ms, through: B, do: read, expect: value ab }
  - { at: 450ms, through: A, do: type c at 2, expect: value done }
  - { at: 1500ms, through: B, do: read, expect: value abc }
matrix:
  fault:
    # Each node reports ten times, and each edit is sent once: 22 messages for four requests.
    none: { expect.measured: { latency: 0ms..1ms, messages_per_request: 5..5.7 } }
    a crash:
      faults: [{ crash: it, when: { step: persisted, from: 400ms, times: 1 }, mid_step: true, lasting: 50ms }]
      expect.sometimes: [duplicate_request]
    # The first reply is lost, and the retry is answered from memory.
    a lost reply:
      clients: { count: 1, timeout: 1s, retry: 300ms }
      script: [{ at: 50ms, by: c1, do: type ab at 0 }]
      faults: [{ cut: A -> c1, at: 0s, until: 200ms }]
      expect.sometimes: [duplicate_request]
run: { for: 1990ms, seeds: 0..10 }
expect: { always: all }
