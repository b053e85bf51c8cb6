about: >
  Nodes take turns to claim a shard whose leaseholder is lost, a third of a lease apart, so one claim is enough. A
  replica that restarts or is cut off does not disturb a working leaseholder.
protocol: regions
nodes: [A, B, C]
config: { regions: 1, heartbeat: 100ms, lease: 900ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 50ms }
script:
  - { at: 1050ms, through: B, do: put x 1, expect: ok }
matrix:
  fault:
    # The write waits for the lease to expire and for the next heartbeat timer. The messages are heartbeats, its
    # entry, and one claim.
    the home crashes:
      faults: [{ crash: A, at: 1050ms }]
      expect.measured: { latency: 900ms..1200ms, messages_per_request: 130..138 }
    all restart:
      faults: [{ crash: "A,B,C", at: 1s, until: 1050ms }]
      expect.measured: { latency: 900ms..1200ms, messages_per_request: 130..138 }
    a replica restarts:
      faults: [{ crash: C, at: 1s, until: 1050ms }]
      expect.measured: { latency: 40ms..45ms, leaseholder_changed: 0% }
    # B's claim fails, because C respects A's lease, even after a restart, when it knows of no leaseholder.
    a replica is cut off:
      script:
        - { at: 1970ms, through: C, do: get x within 1ms, expect: refused }
        - { at: 3s, through: A, do: put x 1, expect: ok }
      faults:
        - { partition: A | B, at: 1050ms }
        - { crash: C, at: 1950ms, until: 1960ms }
        - { cut: A -> C, at: 1950ms, until: 2600ms }
      expect.measured: { leaseholder_changed: 0% }
    # C is down, so A has the first turn, at 2250 ms, which is a lease and a third after it gave up the shard. It
    # claims the shard at its next heartbeat timer, 1250 ms after the request. The retry 50 ms later moves the shard
    # in about 60 ms.
    a hand-over is lost:
      script: [{ at: 1050ms, through: A, do: move x B, expect: ok }]
      faults:
        - { crash: C, at: 1050ms }
        - { drop: true, when: { message: HandOver, times: 1 } }
      expect.measured: { latency: 1300ms..1400ms }
run: { for: 4s, seeds: 0..5 }
expect: { always: all }
