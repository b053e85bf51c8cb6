about: >
  Measures the cost of a command, with and without faults. A message takes 10 ms, a disk sync takes 1 ms, and
  heartbeats are rare, so each figure follows from the algorithm. A command takes one round trip and one sync
  (21 ms) and four messages. A is elected at 2 s with four messages, and sends two heartbeats then and every
  second afterwards.
protocol: multi_paxos
nodes:
  - { name: A, config: { election_timeout: 2s } }
  - { name: B, config: { election_timeout: 3s } }
  - { name: C, config: { election_timeout: 4s } }
config: { heartbeat: 1s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 2500ms, through: A, do: put x 1, expect: ok }]
matrix:
  case:
    write: { expect.measured: { latency: 20.5ms..21.5ms, messages_per_request: 10 } }
    # The follower redirects the client to the leader, which adds a round trip.
    through a follower: { script: [{ at: 2500ms, through: B, do: put x 1 }], expect.measured: { latency: 40.5ms..41.5ms } }
    # Acceptances show the leader that it still has a majority, so it does not ask for promises: (4 + 4 * 2 + 4
    # * 4) / 4.
    busy:
      script: &four
        - { at: 2500ms, through: A, do: put x 1 }
        - { at: 3500ms, through: A, do: put x 2 }
        - { at: 4500ms, through: A, do: put x 3 }
        - { at: 5500ms, through: A, do: put x 4 }
      run.for: 6s
      expect.measured: { messages_per_request: 7 }
    # An idle leader asks for promises with every third heartbeat, and one follower is enough: 10 + 7 * 2 + 2 *
    # 4, minus three replies.
    idle:
      faults: [{ crash: C, at: 2400ms }]
      run.for: 10s
      expect.measured: { messages_per_request: 29, check_quorum_failed: 0% }
    # The heartbeat at 3,022 ms resends the entry.
    entry lost:
      faults: [{ cut: "A -> B,C", at: 2490ms, until: 2505ms }]
      run.for: 4s
      expect.measured: { latency: 542.5ms..543.5ms }
    # C has the first entry on its disk, and fetches the other three one at a time, starting with the heartbeat
    # at 6 s. A fourth fetch finds nothing: (4 + 5 * 2 + 4 * 4 - 3 + 4 * 2) / 4.
    catching up:
      config.max_batch: 1
      script: *four
      faults: [{ crash: C, at: 3400ms, until: 5900ms }]
      run.for: 7s
      expect.measured: { messages_per_request: 8.75 }
    # All nodes know from their disks that three slots are chosen, so the next leader re-proposes only the last
    # slot: (28 + 4 + 4 + 2) / 4.
    power cut:
      script: *four
      faults: [{ crash: "A,B,C", at: 5600ms, until: 5700ms }]
      run.for: 9s
      expect.measured: { messages_per_request: 9.5 }
    # With larger batches one fetch is enough.
    catching up at once:
      script: *four
      faults: [{ crash: C, at: 3400ms, until: 5900ms }]
      run.for: 7s
      expect.measured: { messages_per_request: 7.25 }
    # A candidate retries the same ballot after each timeout, and becomes the leader on the third attempt.
    promises lost twice:
      nodes: [{ name: A, config: { election_timeout: 2s } }, B, C]
      config.election_timeout: 10s
      script: [{ at: 6500ms, through: A, do: put x 1, expect: ok }]
      faults: [{ cut: "B,C -> A", at: 0s, until: 5s }]
      run.for: 7s
      expect.measured: { latency: 20.5ms..21.5ms }
    # C misses the Prepare, and promises the ballot when it receives the first Accept.
    Prepare lost:
      faults: [{ cut: A -> C, at: 0s, until: 2015ms }]
      expect.eventually: { stable_leader: 500ms }
    # A single node is its own majority, and stays the leader.
    alone:
      nodes: [{ name: A, config: { election_timeout: 2s } }]
      run.for: 10s
      expect.measured: { latency: 0.75ms..1.25ms, check_quorum_failed: 0% }
measure: [latency, messages_per_request]
run: { for: 3s, seeds: 0..1 }
expect:
  always: all
