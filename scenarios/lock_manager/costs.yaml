about: >
  The cost of a transaction, without a fault and with one. A message takes 10 ms and a sync 1 ms, so each figure follows from
  the algorithm: to lock a key, to read and to write each take a round trip and a sync, 21 ms.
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
    append: { expect.measured: { latency: 62.5ms..63.5ms, messages_per_request: 7, lease_over: 0% } }
    read:
      script: [{ at: 100ms, through: A, do: read x }]
      expect.measured: { latency: 41.5ms..42.5ms, messages_per_request: 5 }
    # The lock passes to B with A's release, 73 ms after A began: (63 + 73 + 53 - 10) / 2.
    two workers:
      script: [{ at: 100ms, through: A, do: append x }, { at: 110ms, through: B, do: append x }]
      expect.measured: { latency: 89.25ms..89.75ms, messages_per_request: 7 }
    # The worker asks again after 300 ms, and gets the same grant without a sync.
    grant lost:
      faults: [{ cut: L -> A, at: 100ms, until: 200ms }]
      expect.measured: { latency: 361.5ms..362.5ms, messages_per_request: 9 }
    # The manager has the holder on its disk, and begins its lease anew: B gets the lock at 800 ms, and needs 53 more.
    holder dies, manager restarts:
      script: [{ at: 100ms, through: A, do: append x }, { at: 400ms, through: B, do: append x }]
      faults: [{ crash: A, at: 115ms }, { crash: L, at: 200ms, until: 300ms }]
      expect.measured: { latency: 452.5ms..453.5ms }
    # The grant of y has synced the release of x, so x is free after the restart.
    manager restarts:
      script:
        - { at: 100ms, through: A, do: append x }
        - { at: 200ms, through: A, do: append y }
        - { at: 500ms, through: B, do: append x }
      faults: [{ crash: L, at: 300ms, until: 400ms }]
      expect.measured: { latency: 62.5ms..63.5ms }
    # The manager names a worker: one more round trip.
    through the manager: { script: [{ at: 100ms, through: L, do: append x }], expect.measured: { latency: 82.5ms..83.5ms } }
    # Three locks, in the order in which the transaction names them.
    three keys:
      script: [{ at: 100ms, through: A, do: "append z,y,x" }]
      expect.measured: { latency: 104.5ms..105.5ms, messages_per_request: 11 }
    # The store answers the repeated write from its session.
    reply of the store lost:
      faults: [{ cut: S -> A, at: 145ms, until: 200ms }]
      expect.measured: { latency: 361.5ms..362.5ms, messages_per_request: 9 }
    # The client of A gives up x and goes on, so A releases it, and B need not wait for the lease.
    abandoned:
      clients.timeout: 150ms
      script:
        - { at: 100ms, through: A, do: append x }
        - { at: 300ms, through: A, do: append y }
        - { at: 350ms, through: B, do: append x, expect: ok }
      faults: [{ cut: A -> S, at: 0s, until: 200ms }]
      expect.measured: { latency: 62.5ms..63.5ms, messages_per_request: 9 }
    # B waits for x with y in its hand, and each of its requests renews that lease. A's ends at 611 ms: 521 + 53.
    waiting with a lock:
      script: [{ at: 100ms, through: A, do: append x }, { at: 90ms, through: B, do: "append y,x" }]
      faults: [{ crash: A, at: 115ms }]
      expect.measured: { latency: 573.5ms..574.5ms }
    # The second request closes a cycle, and is denied at once. After a pause of 5 to 50 ms that worker locks in order, so the
    # same two transactions only wait for each other the next time: (4 * 9 + 5) / 4, and about (84 + 168) / 2.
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
