about: >
  Measures the latency of lock operations. A message takes 10 ms, a disk sync takes 1 ms, and heartbeats are
  rare, so each figure follows from the algorithm. Committing a log entry takes 22 ms and four messages. A
  becomes the leader at 2 s, which takes 12 messages.
protocol: lock_service
nodes:
  - S
  - { name: A, config: { election_timeout: 2s } }
  - { name: B, config: { election_timeout: 3s } }
  - { name: C, config: { election_timeout: 4s } }
config: { heartbeat: 1s, lease: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 2100ms, through: A, do: update x, expect: value written }]
matrix:
  case:
    # Two log entries, with a round trip to the store and its sync in between. No lease is left to expire.
    update: { expect.measured: { latency: 64.5ms..65.5ms, messages_per_request: 20, lease_expired: 0% } }
    # The timeout of a request that already has its lock costs no log entry. The expiry of the lease costs one.
    limit not needed:
      script: [{ at: 2100ms, through: A, do: acquire x within 100ms }]
      expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 20, wait_timed_out: 0% }
    # B's client needs a round trip to A, its timeout, and a log entry: (22 + 20 + 100 + 22) / 2.
    limit over:
      script:
        - { at: 2100ms, through: A, do: acquire x }
        - { at: 2150ms, through: B, do: acquire x within 100ms, expect: value timed out }
      expect.measured: { latency: 81.5ms..82.5ms }
    # The lease expires at 2,400 ms, and the lock passes on with the next log entry: (22 + 200 + 22 + 10) / 2.
    lease over:
      script:
        - { at: 2100ms, through: A, do: acquire x }
        - { at: 2200ms, through: B, do: acquire x, expect: "value #2 held 1" }
      expect.measured: { latency: 126.5ms..127.5ms }
    # The lease and the timeout run out before the request is committed. Both still take effect.
    lease shorter than an entry:
      config.lease: 15ms
      script: [{ at: 2100ms, through: A, do: acquire x }]
      expect.measured: { lease_expired: 100% }
    limit shorter than an entry:
      script:
        - { at: 2100ms, through: A, do: acquire x }
        - { at: 2150ms, through: B, do: acquire x within 5ms, expect: value timed out }
    # A new leader restarts both the holder's lease and the waiting client's timeout.
    leader dies:
      config.lease: 1s
      script:
        - { at: 2900ms, through: A, do: acquire x }
        - { at: 2950ms, through: B, do: acquire x within 200ms }
      faults: [{ crash: A, at: 3100ms }]
      run.for: 9s
      expect.measured: { wait_timed_out: 100%, lease_expired: 100% }
    # The store recovers the newer token from its disk, and rejects another write with the older one.
    store restarts:
      script:
        - { at: 2100ms, through: A, do: acquire x }
        - { at: 2150ms, through: A, do: write x, expect: value written }
        - { at: 2500ms, through: B, do: update x, expect: value written }
        - { at: 2800ms, through: A, do: write x, expect: value fenced }
      faults: [{ crash: S, at: 2700ms, until: 2750ms }]
    # The reply is sent as soon as the entry commits, without waiting for any further message.
    manager down: { faults: [{ crash: C, at: 2090ms }], expect.measured: { latency: 64.5ms..65.5ms } }
    # With one manager, a log entry takes only a sync: 1 + 21 + 1.
    one manager:
      nodes: [S, { name: A, config: { election_timeout: 2s } }]
      expect.measured: { latency: 22.5ms..23.5ms }
    # A's client renews its lease, while the lease of B's client expires as it waits. The lock therefore skips
    # B's client.
    lease of a waiting client:
      script:
        - { at: 2100ms, through: A, do: acquire x }
        - { at: 2150ms, through: B, do: acquire x, expect: value not held }
        - { at: 2300ms, through: A, do: acquire x }
        - { at: 2700ms, through: C, do: acquire x, expect: "value #2 held 1" }
measure: [latency, messages_per_request]
run: { for: 3s, seeds: 0..1 }
expect:
  always: all
