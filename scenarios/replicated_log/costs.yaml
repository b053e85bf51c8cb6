about: >
  Measures the cost of a record and of a failover. A message takes 10 ms, a sync takes 1 ms, and timers are slow, so
  every figure can be derived from the algorithm, and any step that waits for a timer stands out. A record takes one
  round trip and two syncs (22 ms).
protocol: replicated_log
nodes: [K, A, B, C]
config: { heartbeat: 1s, session_timeout: 2500ms, fetch_wait: 700ms, replica_lag: 1600ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 500ms, through: A, do: produce 1, expect: ok }]
matrix:
  case:
    # Three heartbeats, six announcements and two fetches that wait; then the record and a fetch for each follower.
    record: { expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 15 } }
    # The follower redirects the client to the leader, which costs one more round trip.
    through a follower: { script: [{ at: 500ms, through: B, do: produce 1 }], expect.measured: { latency: 41.5ms..42.5ms } }
    leader alone acknowledges: { config.acks: leader, expect.measured: { latency: 0.75ms..1.25ms } }
    # Followers that have every record stay in sync. The messages are the 15 above, 30 heartbeats, and for each
    # follower 13 rounds of two fetches and a response.
    idle: { run.for: 10s, expect.measured: { messages_per_request: 123, follower_left: 0% } }
    # The followers fetch again at 712 ms.
    record lost:
      faults: [{ cut: "A -> B,C", at: 490ms, until: 505ms }]
      expect.measured: { latency: 242.5ms..243.5ms }
      run.for: 1s
    # C's last fetch arrived at 22 ms. After 1,600 ms the leader asks the controller: a round trip and two syncs.
    follower dies:
      faults: [{ crash: C, at: 400ms }]
      run.for: 2s
      expect.measured: { latency: 1143.5ms..1144.5ms }
    # The controller notices it first, 2,500 ms after the heartbeat at 10 ms, and announces it with two syncs.
    follower dies, long lag allowed:
      config.replica_lag: 10s
      faults: [{ crash: C, at: 400ms }]
      run.for: 3s
      expect.measured: { latency: 2021.5ms..2022.5ms }
    # B is leader from 2,522 ms on.
    leader dies:
      script: [{ at: 2600ms, through: B, do: produce 1 }]
      faults: [{ crash: A, at: 400ms }]
      run.for: 3s
      expect.measured: { latency: 21.5ms..22.5ms }
    # The leader resigns with its first heartbeat, and is elected again.
    leader restarts: { faults: [{ crash: A, at: 100ms, until: 200ms }], expect.measured: { latency: 21.5ms..22.5ms } }
    # A has a record that B lacks. It learns of B through its first heartbeat, truncates the record, fetches and
    # rejoins: four round trips.
    old leader returns:
      script: [{ at: 500ms, through: A, do: produce 1 }, { at: 2600ms, through: B, do: produce 2 }]
      faults: [{ cut: "A -> B,C", at: 490ms, until: 600ms }, { crash: A, at: 550ms, until: 3s }]
      run.for: 3100ms
      expect.measured: { truncated: 100%, follower_joined: 100% }
    # A broker's session starts when the controller does, and its time to catch up starts when the leader does.
    leader never heard:
      script: [{ at: 2600ms, through: B, do: produce 1, expect: ok }]
      faults: [{ cut: A -> K, at: 0s }]
      run.for: 3s
    follower never fetches:
      faults: [{ partition: A | C, at: 0s }]
      run.for: 2s
      expect.measured: { latency: 1133.5ms..1134.5ms }
    # The second record syncs the high watermark that covers the first. After the leader restarts, consumers see
    # exactly that much until a follower fetches.
    high watermark after a restart:
      script:
        - { at: 100ms, through: A, do: produce 1 }
        - { at: 200ms, through: B, do: produce 2 }
        - { at: 500ms, through: A, do: consume, expect: value 1 at 0 }
        - { at: 600ms, through: A, do: consume 1, expect: value nothing }
      faults: [{ partition: "A | B,C", at: 215ms }, { crash: A, at: 300ms, until: 400ms }]
measure: [latency, messages_per_request]
run: { for: 700ms, seeds: 0..1 }
expect:
  always: all
