about: >
  Measures the cost of metadata changes. A message takes 10 ms, a disk sync takes 1 ms, and heartbeats are rare,
  so each figure follows from the algorithm and any step that waits for a heartbeat stands out. The active
  controller, K1, commits a change in 22 ms, and the brokers have it 11 ms later.
protocol: kraft
nodes:
  - { name: K1, config: { election_timeout: 1500ms } }
  - K2
  - K3
  - A
  - B
  - C
  - D
config: { heartbeat: 1s, election_timeout: 5s, session_timeout: 2200ms, replica_lag: 3s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 1650ms, through: A, do: produce 1, expect: ok }]
matrix:
  case:
    # The partition is assigned at 1,597 ms. A record takes one round trip and two syncs. By then there have
    # been 24 heartbeats, 18 Raft messages, 4 announcements, and 6 fetches and replies.
    record: { run.for: 1690ms, expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 52 } }
    # Two metadata changes: one starts the reassignment, and one finishes it.
    replica removed: { script: [{ at: 2100ms, through: K1, do: "reassign A,B" }], expect.measured: { latency: 43.5ms..44.5ms } }
    # Another controller, or a broker, redirects the client to the active controller, which adds a round trip.
    through a controller:
      script: [{ at: 2100ms, through: K2, do: "reassign A,B" }]
      expect.measured: { latency: 63.5ms..64.5ms }
    through a broker: { script: [{ at: 2100ms, through: A, do: "reassign A,B" }], expect.measured: { latency: 63.5ms..64.5ms } }
    # A controller redirects the client to the partition leader.
    record through a controller:
      script: [{ at: 2100ms, through: K1, do: produce 1 }]
      expect.measured: { latency: 41.5ms..42.5ms }
    # Between the two changes, D learns of the reassignment and fetches, and the leader's request to mark it as
    # in sync is committed: 22 + 11 + 10 + 10 + 22 + 22.
    replica added: { script: [{ at: 2100ms, through: K1, do: "reassign A,B,D" }], expect.measured: { latency: 96.5ms..97.5ms } }
    # The first reassignment waits for a dead broker until the second one supersedes it: (122 + 64) / 2.
    superseded:
      script:
        - { at: 2100ms, through: K1, do: "reassign A,D", expect: value superseded }
        - { at: 2190ms, through: K2, do: "reassign A,B", expect: value moved }
      faults: [{ crash: D, at: 2s }]
      expect.measured: { latency: 92.5ms..93.5ms }
    # A's session expires at 2,200 ms, even though no heartbeat from it ever arrived. B becomes the leader 33 ms
    # later.
    leader never heard:
      script: [{ at: 2300ms, through: B, do: produce 1, expect: ok }]
      faults: [{ cut: "A -> K1,K2,K3", at: 0s }]
      expect.measured: { latency: 21.5ms..22.5ms }
    # The restarted leader resigns in its first heartbeat, and is elected again.
    leader restarts:
      script: [{ at: 2200ms, through: A, do: produce 1, expect: ok }]
      faults: [{ crash: A, at: 2050ms, until: 2100ms }]
      expect.measured: { latency: 21.5ms..22.5ms }
    # Only the active controller answers A's heartbeat at 2 s with the metadata: 36 heartbeats, 18 Raft
    # messages, 5 announcements, and 28 fetches and replies.
    announcement lost:
      script: [{ at: 2150ms, through: A, do: produce 1, expect: ok }]
      faults: [{ cut: K1 -> A, at: 1s, until: 1900ms }]
      expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 87 }
measure: [latency, messages_per_request]
run: { for: 2500ms, seeds: 0..1 }
expect:
  always: all
