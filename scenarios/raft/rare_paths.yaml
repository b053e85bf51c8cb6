about: >
  Exercises code paths in Raft that random faults rarely reach, with one script for each. A message takes 10 ms, and A
  is elected at 2 s. If B hears nothing more from A, it starts an election at 5 s.
protocol: raft
nodes:
  - { name: A, config: { election_timeout: 2s } }
  - { name: B, config: { election_timeout: 3s } }
  - { name: C, config: { election_timeout: 2s..100h } }     # ignores candidates for 2 s, and never becomes one
  - { name: D, config: { election_timeout: 100h, membership: outsider } }
config: { heartbeat: 1s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 200ms }
script: [{ at: 2500ms, through: A, do: put x 1, expect: ok }]
matrix:
  case:
    # The removal of C is never committed, so C counts again the next time A is leader.
    change undone:
      script: &undone
        - { at: 2500ms, through: A, do: put x 1 }
        - { at: 2800ms, through: A, do: put x 2 }
        - { at: 3100ms, through: A, do: remove C }
        - { at: 5200ms, through: B, do: put x 3, expect: ok }
        - { at: 6500ms, through: B, do: transfer A, expect: ok }
        - { at: 6800ms, through: A, do: put x 4, expect: ok }
      faults: &lost [{ partition: "A | B,C,D", at: 2400ms, until: 5500ms }, { crash: B, at: 6700ms }]
      expect.measured: { reconfiguration_reverted: 100% }
    undone by a snapshot:
      config.snapshot_after: 1
      script: *undone
      faults: *lost
      expect.measured: { snapshot_installed: 100% }
    undone, and a restart:
      script: *undone
      faults:
        - { partition: "A | B,C,D", at: 2400ms, until: 5500ms }
        - { crash: A, at: 6200ms, until: 6300ms }
        - { crash: B, at: 6700ms }
    removed voter does not count:
      script: [{ at: 2500ms, through: A, do: remove C, expect: ok }, { at: 2800ms, through: A, do: put x 1, expect: not_ok }]
      faults: [{ crash: B, at: 2700ms }]
    # D has caught up, and B and C fail before they have the joint configuration.
    joint needs the old majority:
      script: [{ at: 2400ms, through: A, do: put x 1 }, { at: 2500ms, through: A, do: members D, expect: not_ok }]
      faults: [{ crash: "B,C", at: 2530ms }]
      expect.measured: { joint_entered: 100%, joint_left: 0% }
    joint reaches the old voters: { script: [{ at: 2500ms, through: A, do: members D, expect: ok }] }
    # The second membership change is refused until the first one is complete.
    two orders:
      script: [{ at: 2500ms, through: A, do: add D, expect: ok }, { at: 2500ms, through: B, do: remove C, expect: ok }]
    # The leader is the only voter, and commits by itself.
    first learner:
      nodes: [{ name: A, config: { election_timeout: 2s } }, { name: D, config: { membership: outsider } }]
      script: [{ at: 2500ms, through: A, do: learn D, expect: ok }]
      faults: [{ crash: D, at: 0s }]
    # Under load a learner never has the whole log. A round of 200 ms is short enough for it, and one of 2,200 ms is not.
    learner under load:
      clients: &load { count: 1, think: 100ms, from: 2100ms, timeout: 40s, retry: 40s }
      network.links: { A -> D: { latency: 190ms } }
      script: [{ at: 2500ms, through: A, do: add D, expect: ok }]
    learner too slow:
      clients: *load
      network.links: { A -> D: { latency: 2190ms } }
      script: [{ at: 2500ms, through: A, do: add D }]
      run.for: 30s
      expect.measured: { catch_up_abandoned: 100%, learner_caught_up: 0% }
    # B's timeout would otherwise expire between its vote and the first heartbeat.
    vote renews the timeout:
      nodes: [{ name: A, config: { election_timeout: 2s } }, { name: B, config: { election_timeout: 2020ms } }]
      expect.measured: { leader_deposed: 0% }
    # C still hears from the leader, so it ignores B. With C, the leader has a majority and stays leader.
    follower sticks to its leader:
      config.pre_vote: true
      faults: [{ partition: A | B, at: 2400ms }]
      expect.measured: { vote_request_ignored: 100%, leader_deposed: 0%, check_quorum_failed: 0% }
    # C may have granted a lease just before its crash.
    lease outlives a restart:
      config.reads: lease
      faults: [{ partition: A | B, at: 2400ms }, { crash: C, at: 5036ms, until: 5040ms }]
      expect.measured: { vote_request_ignored: 100%, leader_deposed: 0% }
    successor is not ignored: { config.pre_vote: true, script: [{ at: 2500ms, through: A, do: transfer B, expect: ok }] }
    # The TimeoutNow message to B is lost, but for all A knows it could still arrive.
    no lease after a transfer:
      config.reads: lease
      script: [{ at: 2500ms, through: A, do: transfer B }, { at: 5500ms, through: A, do: get x, expect: ok }]
      faults: [{ cut: A -> B, at: 2490ms, until: 2600ms }]
      expect.measured: { read_by_lease: 0% }
    lonely leader refuses:
      config.pre_vote: true
      clients.timeout: 10ms
      script: [{ at: 2300ms, through: A, do: transfer A }, { at: 6500ms, through: A, do: put x 1, expect: refused }]
      faults: [{ crash: "B,C", at: 2400ms }]
    # The only copy of the first entry is written again.
    failed sync:
      nodes: [{ name: A, config: { election_timeout: 2s, disk: parallel } }]
      disk.fsync: 10ms
      script:
        - { at: 2400ms, through: A, do: put y 1, expect: ok }
        - { at: 2500ms, through: A, do: put x 1, expect: ok }
        - { at: 5s, through: A, do: get x, expect: value 1 }
      faults: [{ disk_fails: A, at: 2495ms, until: 2512ms }, { crash: A, at: 2600ms, until: 2700ms }]
      expect.measured: { disk_lost_entries: 100% }
    # A lost message fills the window, and the next heartbeat reopens it.
    pipeline runs dry:
      config.pipeline: 1
      clients: { timeout: 700ms, retry: 700ms }
      faults: [{ cut: "A -> B,C", at: 2490ms, until: 2600ms }]
run: { for: 7s, seeds: 0..1 }
expect:
  always: all
