about: >
  Measures the cost of each part of Raft. A message takes 10 ms, a sync takes 1 ms, and heartbeats are rare, so every
  figure can be derived from the algorithm, and any step that waits for a heartbeat stands out. An entry takes one
  round trip and two syncs (22 ms) and four messages. A is elected at 2 s, which costs four messages and one entry.
protocol: raft
nodes:
  - { name: A, config: { election_timeout: 2s } }
  - { name: B, config: { election_timeout: 3s } }
  - { name: C, config: { election_timeout: 4s } }
config: { heartbeat: 1s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 2500ms, through: A, do: put x 1, expect: ok }]
# Concurrent requests come from c1, c4, c7 and c10, which contact A first and are a 20 ms round trip away from it.
matrix:
  case:
    write: { expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 12 } }
    # The follower redirects the client to the leader, which costs one more round trip.
    through a follower: { script: [{ at: 2500ms, through: B, do: put x 1 }], expect.measured: { latency: 41.5ms..42.5ms } }
    # A single node waits for its disk on a write, and for nothing on a read: (0 + 1) / 2.
    alone:
      nodes: [A]
      config: { election_timeout: 2s, heartbeat: 1s, pre_vote: true, reads: read_index }
      script:
        - { at: 2100ms, through: A, do: get x, expect: value absent }
        - { at: 2200ms, through: A, do: put x 1 }
      expect.measured: { latency: 0.4ms..0.6ms }
    # The leader's disk takes 50 ms, and is needed for a majority. The second sync covers two entries: 20 + (50 + 90 + 70) / 3.
    parallel disk:
      config.disk: parallel
      clients.count: 10
      script:
        - { at: 2500ms, by: c1, do: put x 1 }
        - { at: 2510ms, by: c4, do: put x 2 }
        - { at: 2530ms, by: c7, do: put x 3 }
      faults: [{ disk_slow: A, fsync: 50ms, at: 2400ms }, { crash: C, at: 2400ms }]
      expect.measured: { latency: 89.5ms..90.5ms }
    # Two entries fill the window, and the other two leave together at the first acknowledgement:
    # 20 + (22 + 22 + 39 + 37) / 4, and (8 + 3 * 4) / 4.
    pipeline:
      config.pipeline: 2
      clients.count: 10
      script: &together
        - { at: 2500ms, by: c1, do: put x 1 }
        - { at: 2502ms, by: c4, do: put x 2 }
        - { at: 2504ms, by: c7, do: put x 3 }
        - { at: 2506ms, by: c10, do: put x 4 }
      expect.measured: { latency: 49.5ms..50.5ms, messages_per_request: 5 }
    # B rejects the second entry, and the leader probes with all four at once:
    # 20 + (44 + 42 + 40 + 38) / 4, and (8 + 4 * 2 + 3 + 2) / 4.
    pipeline with a loss:
      config.pipeline: 4
      clients.count: 10
      script: *together
      faults: [{ cut: A -> B, at: 2490ms, until: 2512ms }, { crash: C, at: 2400ms }]
      expect.measured: { latency: 60.5ms..61.5ms, messages_per_request: 5.25 }
    # A round trip without a sync. The second read waits for the next round: 20 + (20 + 30) / 2, and (8 + 2 * 4) / 2.
    read index:
      config.reads: read_index
      clients.count: 10
      script: [{ at: 2500ms, by: c1, do: get x }, { at: 2510ms, by: c4, do: get x }]
      expect.measured: { latency: 44.5ms..45.5ms, messages_per_request: 8 }
    # The heartbeat at 3,023 ms starts another round.
    read index with a loss:
      config.reads: read_index
      script: [{ at: 2500ms, through: A, do: get x }]
      faults: [{ cut: "A -> B,C", at: 2490ms, until: 2505ms }]
      run.for: 3500ms
      expect.measured: { latency: 542.5ms..543.5ms }
    # Each heartbeat renews the lease with four messages: 4 + 4 * (4 + 4). B and C ignore candidates for only 2 s.
    lease:
      nodes: &patient
        - { name: A, config: { election_timeout: 2s } }
        - { name: B, config: { election_timeout: 2s..100h } }
        - { name: C, config: { election_timeout: 2s..100h } }
      config.reads: lease
      script: [{ at: 5500ms, through: A, do: get x }]
      run.for: 6s
      expect.measured: { latency: 0ms, messages_per_request: 36 }
    # The TimeoutNow message, an election and B's first entry take four message delays and three syncs. That is 8 + 1
    # + 8 messages in total.
    transfer:
      script: [{ at: 2500ms, through: A, do: transfer B, expect: ok }]
      expect.measured: { latency: 42.5ms..43.5ms, messages_per_request: 17 }
    # TimeoutNow is sent when B has acknowledged the write, 18 ms later: (22 + 20 + 18 + 43) / 2. It is sent again
    # when C acknowledges: (17 + 4 + 1) / 2.
    transfer behind a write:
      script: [{ at: 2500ms, through: A, do: put x 1 }, { at: 2494ms, through: C, do: transfer B, expect: ok }]
      expect.measured: { latency: 51ms..52ms, messages_per_request: 11 }
    # After its election timeout A serves clients again.
    transfer to a dead node:
      script: [{ at: 2500ms, through: A, do: transfer B }, { at: 4600ms, through: C, do: put x 1, expect: ok }]
      faults: [{ crash: B, at: 2400ms }]
      run.for: 5s
      expect.measured: { latency: 41.5ms..42.5ms }
    # One entry makes D a learner. D rejects it after 21 ms and has the whole log 22 ms later, and a second entry
    # makes D a voter.
    new member:
      nodes: &spare
        - { name: A, config: { election_timeout: 2s } }
        - { name: B, config: { election_timeout: 3s } }
        - { name: C, config: { election_timeout: 4s } }
        - { name: D, config: { election_timeout: 5s, membership: outsider } }
      script: [{ at: 2500ms, through: A, do: add D, expect: ok }]
      expect.measured: { latency: 64.5ms..65.5ms, joint_entered: 0% }
    # Two voters change, so the joint configuration takes one more entry. Then A announces the commit to the other
    # three and steps down: 8 + 4 * 6, plus 4 for D's log.
    leader replaced:
      nodes: *spare
      script: [{ at: 2500ms, through: A, do: "members B,C,D", expect: ok }]
      expect.measured: { latency: 86.5ms..87.5ms, messages_per_request: 36, removed_leader_resigned: 100% }
    # The leader gives up after ten election timeouts, and accepts the next membership change.
    new member is dead:
      nodes: *spare
      script: [{ at: 2500ms, through: A, do: add D }, { at: 23500ms, through: A, do: remove D, expect: ok }]
      faults: [{ crash: D, at: 0s }]
      run.for: 24s
      expect.measured: { latency: 21.5ms..22.5ms, catch_up_abandoned: 100% }
    # C missed four entries. Starting with the heartbeat at 3,023 ms, it gets one per round trip: (8 + 4 * 3 + 2 + 8)
    # / 4.
    catching up:
      config.max_batch: 1
      script: &four
        - { at: 2500ms, through: A, do: put x 1 }
        - { at: 2600ms, through: A, do: put x 2 }
        - { at: 2700ms, through: A, do: put x 3 }
        - { at: 2800ms, through: A, do: put x 4 }
      faults: [{ crash: C, at: 2400ms, until: 2900ms }]
      run.for: 4s
      expect.measured: { messages_per_request: 7.5 }
    # The same, with one round trip for a snapshot and one for the entries after it. C stores the snapshot on disk.
    snapshot:
      config.snapshot_after: 2
      script: *four
      faults: [{ crash: C, at: 2400ms, until: 2900ms }, { crash: C, at: 3500ms, until: 3600ms }]
      run.for: 4s
      expect.measured: { messages_per_request: 6.5, snapshot_installed: 100%, restarted_from_snapshot: 100% }
    # B was cut off during the write, and its timeout expires first. C refuses its pre-vote, so no election fails.
    pre-vote:
      config.pre_vote: true
      nodes:
        - { name: A, config: { election_timeout: 2s } }
        - { name: B, config: { election_timeout: 3s } }
        - { name: C, config: { election_timeout: 2s..100h } }
      faults: [{ cut: A -> B, at: 2400ms, until: 2600ms }, { crash: A, at: 2600ms }]
      run.for: 6s
      expect.measured: { pre_vote_refused: 100%, vote_refused_log: 0% }
measure: [latency, messages_per_request]
run: { for: 3s, seeds: 0..1 }
expect:
  always: all
