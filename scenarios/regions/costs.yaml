about: >
  The time and the messages of single requests, with heartbeats so rare that none of them helps. A hop takes 10 ms, and an
  entry of a log 22 ms and four messages. The first entries and one round of heartbeats are 24 messages.
protocol: regions
nodes: [A, B, C]
config: { heartbeat: 1s, lease: 5s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 1200ms, through: A, do: put x 1, expect: ok }
matrix:
  request:
    # One entry.
    put: { expect.measured: { latency: 20ms..25ms, messages_per_request: 28 } }
    # Two hops to the home and back.
    get elsewhere:
      script: [{ at: 1200ms, through: B, do: get x, expect: ok }]
      expect.measured: { latency: 20ms..21ms, messages_per_request: 26 }
    # The lock and the decision are an entry and a hop each; the outcome and its entry follow the reply.
    put both:
      script: [{ at: 1200ms, through: A, do: "put x,y 1", expect: ok }]
      expect.measured: { latency: 60ms..69ms, messages_per_request: 39 }
    # The second transaction and the read go on as soon as the first one has unlocked y.
    waiting for a lock:
      script:
        - { at: 1200ms, through: A, do: "put x,y 1", expect: ok }
        - { at: 1205ms, through: A, do: "put x,y 2", expect: ok }
        - { at: 1230ms, through: B, do: get y, expect: value 1 }
      expect.measured: { latency: 65ms..79ms }
    # The first row of the second transaction is locked by the first.
    a chain of locks:
      script:
        - { at: 1200ms, through: A, do: "put x,y 1", expect: ok }
        - { at: 1200ms, through: B, do: "put y,z 2", expect: ok }
      expect.measured: { latency: 85ms..95ms }
    # The hand-over, a round trip for the promises, an entry, and the answer.
    move:
      script: [{ at: 1200ms, through: A, do: move x B, expect: ok }]
      expect.measured: { latency: 60ms..69ms, messages_per_request: 34 }
    # An entry in the old shard and one in the new. Requests for the rows of both wait no longer.
    split:
      script:
        - { at: 1200ms, through: A, do: split k3, expect: ok }
        - { at: 1205ms, through: A, do: put k3 1, expect: ok }
        - { at: 1205ms, through: A, do: put x 1, expect: ok }
        - { at: 1205ms, through: A, do: "put k6,k7 1", expect: ok }
        - { at: 1500ms, through: B, do: split k3, expect: ok }
        - { at: 1500ms, through: B, do: move x A, expect: ok }
      expect.measured: { latency: 30ms..40ms }
    # A second split waits for the first, and a transaction whose first row leaves begins anew in the new shard.
    splits during a transaction:
      script:
        - { at: 1200ms, through: A, do: "put k6,k7 1", expect: ok }
        - { at: 1200ms, through: B, do: split k6, expect: ok }
        - { at: 1205ms, through: C, do: split k3, expect: ok }
      faults: [{ crash: C, at: 1600ms, until: 1700ms }]
      expect.measured: { latency: 80ms..130ms }
    # The read waits for the entry of the write before it. A copy that is too old passes its read to the home.
    reads that wait:
      script:
        - { at: 1200ms, through: A, do: put x 1 async, expect: ok }
        - { at: 1202ms, through: A, do: get x, expect: value 1 }
        - { at: 1300ms, through: B, do: get x within 1ms, expect: value 1 }
      expect.measured: { latency: 13ms..15ms }
    # The heartbeat 100 ms later sends the lost request for the lock again.
    a lost message:
      script: [{ at: 900ms, through: A, do: "put x,y 1", expect: ok }]
      faults: [{ drop: true, when: { message: Prepare, times: 1 } }]
      expect.measured: { latency: 160ms..169ms }
    # Two syncs and two hops: the heartbeats just before keep no disk busy.
    slow disks:
      disk.fsync: 50ms
      script: [{ at: 1005ms, through: A, do: put x 1, expect: ok }]
      expect.measured: { latency: 120ms..125ms }
    # The retry after 100 ms sends the lost request for the lock again, long before a heartbeat. Then as in `put both`.
    a retried transaction:
      clients.retry: 100ms
      script: [{ at: 1200ms, through: A, do: "put x,y 1", expect: ok }]
      faults: [{ drop: true, when: { message: Prepare, times: 1 } }]
      expect.measured: { latency: 160ms..169ms }
    # The answer is lost. The retry after 15 ms finds the entry not yet committed, and is answered in two hops.
    a retried asynchronous write:
      clients.retry: 15ms
      script: [{ at: 1200ms, through: B, do: put x 1 async, expect: ok }]
      faults: [{ drop: true, when: { message: Answer, times: 1 } }]
      expect.measured: { latency: 35ms..39ms }
    # No heartbeat has returned a time yet, so the copy is as old as the run. The bound includes that age: no hop.
    a copy as old as the bound:
      script: [{ at: 500ms, through: B, do: get x within 500ms, expect: ok }]
      expect.measured: { latency: 0ms..1ms }
    # Two shards with three other replicas in all: 12 messages. B has no copy of x and asks A and C. A answers, and C passes
    # nothing on.
    get of a pinned row:
      config: { heartbeat: 1s, lease: 5s, regions: 2, pinned: 1 }
      script: [{ at: 1200ms, through: B, do: get x, expect: ok }]
      expect.measured: { latency: 20ms..21ms, messages_per_request: 15 }
run: { for: 1900ms, seeds: 0..5 }
expect: { always: all }
