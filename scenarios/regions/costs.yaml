about: >
  Measures the latency and messages of single requests, with heartbeats too rare to help. A hop takes 10 ms, and a log
  entry takes 22 ms and four messages. The first entries and one round of heartbeats take 24 messages.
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
    # Two hops, to the leaseholder and back.
    get elsewhere:
      script: [{ at: 1200ms, through: B, do: get x, expect: ok }]
      expect.measured: { latency: 20ms..21ms, messages_per_request: 26 }
    # The lock and the decision take one entry and one hop each. The outcome and its entry come after the reply.
    put both:
      script: [{ at: 1200ms, through: A, do: "put x,y 1", expect: ok }]
      expect.measured: { latency: 60ms..69ms, messages_per_request: 39 }
    # The second transaction and the read continue as soon as the first transaction has unlocked y.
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
    # The handover, a round trip for the promises, an entry, and the reply.
    move:
      script: [{ at: 1200ms, through: A, do: move x B, expect: ok }]
      expect.measured: { latency: 60ms..69ms, messages_per_request: 34 }
    # One entry in the old shard and one in the new. Requests for the rows of either shard wait no longer than that.
    split:
      script:
        - { at: 1200ms, through: A, do: split k3, expect: ok }
        - { at: 1205ms, through: A, do: put k3 1, expect: ok }
        - { at: 1205ms, through: A, do: put x 1, expect: ok }
        - { at: 1205ms, through: A, do: "put k6,k7 1", expect: ok }
        - { at: 1500ms, through: B, do: split k3, expect: ok }
        - { at: 1500ms, through: B, do: move x A, expect: ok }
      expect.measured: { latency: 30ms..40ms }
    # A second split waits for the first, and a transaction whose first row is split off restarts in the new shard.
    splits during a transaction:
      script:
        - { at: 1200ms, through: A, do: "put k6,k7 1", expect: ok }
        - { at: 1200ms, through: B, do: split k6, expect: ok }
        - { at: 1205ms, through: C, do: split k3, expect: ok }
      faults: [{ crash: C, at: 1600ms, until: 1700ms }]
      expect.measured: { latency: 80ms..130ms }
    # The read waits for the entry of the preceding write. A replica that is too stale forwards its read to the
    # leaseholder.
    reads that wait:
      script:
        - { at: 1200ms, through: A, do: put x 1 async, expect: ok }
        - { at: 1202ms, through: A, do: get x, expect: value 1 }
        - { at: 1300ms, through: B, do: get x within 1ms, expect: value 1 }
      expect.measured: { latency: 13ms..15ms }
    # The heartbeat 100 ms later resends the lost lock request.
    a lost message:
      script: [{ at: 900ms, through: A, do: "put x,y 1", expect: ok }]
      faults: [{ drop: true, when: { message: Prepare, times: 1 } }]
      expect.measured: { latency: 160ms..169ms }
    # Two syncs and two hops: the heartbeats just before them do not keep any disk busy.
    slow disks:
      disk.fsync: 50ms
      script: [{ at: 1005ms, through: A, do: put x 1, expect: ok }]
      expect.measured: { latency: 120ms..125ms }
    # The retry after 100 ms resends the lost lock request, long before any heartbeat. The rest is as in `put both`.
    a retried transaction:
      clients.retry: 100ms
      script: [{ at: 1200ms, through: A, do: "put x,y 1", expect: ok }]
      faults: [{ drop: true, when: { message: Prepare, times: 1 } }]
      expect.measured: { latency: 160ms..169ms }
    # The reply is lost. The retry after 15 ms finds the entry not yet committed, and is answered in two hops.
    a retried asynchronous write:
      clients.retry: 15ms
      script: [{ at: 1200ms, through: B, do: put x 1 async, expect: ok }]
      faults: [{ drop: true, when: { message: Answer, times: 1 } }]
      expect.measured: { latency: 35ms..39ms }
    # No heartbeat has returned a time yet, so the replica is as old as the run. That age is within the bound, so no
    # hop is needed.
    a copy as old as the bound:
      script: [{ at: 500ms, through: B, do: get x within 500ms, expect: ok }]
      expect.measured: { latency: 0ms..1ms }
    # Two shards with three other replicas in total: 12 messages. B has no replica of x, and asks A and C. A replies,
    # and C forwards nothing.
    get of a pinned row:
      config: { heartbeat: 1s, lease: 5s, regions: 2, pinned: 1 }
      script: [{ at: 1200ms, through: B, do: get x, expect: ok }]
      expect.measured: { latency: 20ms..21ms, messages_per_request: 15 }
run: { for: 1900ms, seeds: 0..5 }
expect: { always: all }
