about: >
  Measures the cost of a transaction, with and without faults. A message takes 10 ms and a disk sync takes 1 ms,
  so each figure follows from the algorithm: locking a key, reading and writing each take one round trip and one
  sync, or 21 ms.
protocol: lock_manager
nodes: [L, S, A, B]
config: { lease: 500ms, retry: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 3s, retry: 3s }
script: [{ at: 100ms, through: A, do: append x, expect: ok }]
matrix:
  case:
    # The seventh message releases the lock.
    append: { expect.measured: { latency: 62.5ms..63.5ms, messages_per_request: 7, lease_expired: 0% } }
    read:
      script: [{ at: 100ms, through: A, do: read x }]
      expect.measured: { latency: 41.5ms..42.5ms, messages_per_request: 5 }
    # The lock passes to B when A releases it, 73 ms after A started: (63 + 73 + 53 - 10) / 2.
    two workers:
      script: [{ at: 100ms, through: A, do: append x }, { at: 110ms, through: B, do: append x }]
      expect.measured: { latency: 89.25ms..89.75ms, messages_per_request: 7 }
    # The worker retries after 300 ms, and gets the same grant without another sync.
    grant lost:
      faults: [{ cut: L -> A, at: 100ms, until: 200ms }]
      expect.measured: { latency: 361.5ms..362.5ms, messages_per_request: 9 }
    # The manager recovers the holder from its disk and restarts the lease. B gets the lock at 800 ms, and needs
    # another 53 ms.
    holder dies, manager restarts:
      script: [{ at: 100ms, through: A, do: append x }, { at: 400ms, through: B, do: append x }]
      faults: [{ crash: A, at: 115ms }, { crash: L, at: 200ms, until: 300ms }]
      expect.measured: { latency: 452.5ms..453.5ms }
    # Granting y also synced the release of x, so x is free after the restart.
    manager restarts:
      script:
        - { at: 100ms, through: A, do: append x }
        - { at: 200ms, through: A, do: append y }
        - { at: 500ms, through: B, do: append x }
      faults: [{ crash: L, at: 300ms, until: 400ms }]
      expect.measured: { latency: 62.5ms..63.5ms }
    # The manager redirects the client to a worker, which adds a round trip.
    through the manager: { script: [{ at: 100ms, through: L, do: append x }], expect.measured: { latency: 82.5ms..83.5ms } }
    # Three locks, acquired in the order in which the transaction lists them.
    three keys:
      script: [{ at: 100ms, through: A, do: "append z,y,x" }]
      expect.measured: { latency: 104.5ms..105.5ms, messages_per_request: 11 }
    # The store answers the retried write from the client session.
    reply of the store lost:
      faults: [{ cut: S -> A, at: 145ms, until: 200ms }]
      expect.measured: { latency: 361.5ms..362.5ms, messages_per_request: 9 }
    # A's client gives up on x and moves on, so A releases the lock, and B does not have to wait for the lease
    # to expire.
    abandoned:
      clients.timeout: 150ms
      script:
        - { at: 100ms, through: A, do: append x }
        - { at: 300ms, through: A, do: append y }
        - { at: 350ms, through: B, do: append x, expect: ok }
      faults: [{ cut: A -> S, at: 0s, until: 200ms }]
      expect.measured: { latency: 62.5ms..63.5ms, messages_per_request: 9 }
    # B holds y while it waits for x, and each of its requests renews its lease. A's lease expires at 611 ms:
    # 521 + 53.
    waiting with a lock:
      script: [{ at: 100ms, through: A, do: append x }, { at: 90ms, through: B, do: "append y,x" }]
      faults: [{ crash: A, at: 115ms }]
      expect.measured: { latency: 573.5ms..574.5ms }
    # The second request would complete a cycle, so it is denied immediately. After a pause of 5 to 50 ms, that
    # worker acquires its locks in a fixed order, so next time the same two transactions simply queue: (4 * 9 +
    # 5) / 4 messages, and about (84 + 168) / 2 ms.
    deadlock:
      script:
        - { at: 100ms, through: A, do: "append x,y" }
        - { at: 101ms, through: B, do: "append y,x" }
        - { at: 1000ms, through: A, do: "append x,y" }
        - { at: 1001ms, through: B, do: "append y,x" }
      expect.measured: { latency: 124ms..130ms, messages_per_request: 10.25 }
measure: [latency, messages_per_request]
run: { for: 2s, seeds: 0..1 }
expect:
  always: all
