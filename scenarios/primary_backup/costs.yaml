about: >
  Measures the cost of a request and of a view change. A message takes 10 ms, a sync takes 1 ms, and pings are rare,
  so every figure can be derived from the algorithm, and any step that waits for a ping stands out. A request takes
  one round trip and two syncs (22 ms).
protocol: primary_backup
nodes: [V, A, B]
config: { ping_interval: 1s, timeout: 2500ms, retry: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 5s, retry: 5s }
script: [{ at: 500ms, through: A, do: put x 1, expect: ok }]
matrix:
  case:
    # The first view costs 11 messages: four announcements, five pings, the state and its acknowledgement.
    write: { expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 13 } }
    # The backup redirects the client to the primary, which costs one more round trip.
    through the backup: { script: [{ at: 500ms, through: B, do: put x 1 }], expect.measured: { latency: 41.5ms..42.5ms } }
    # The backup acknowledges the state at 33 ms, and then gets the request that was waiting for it: 13 + 21.
    during the transfer of the state:
      script: [{ at: 20ms, through: A, do: put x 1 }]
      expect.measured: { latency: 33.5ms..34.5ms }
    # The primary resends it after 300 ms.
    request to the backup lost:
      faults: [{ cut: A -> B, at: 490ms, until: 505ms }]
      expect.measured: { latency: 321.5ms..322.5ms }
    # B's last ping arrived at 22 ms. The next view is announced 2,500 ms later, and A replies once it has synced it.
    backup dies:
      faults: [{ crash: B, at: 400ms }]
      run.for: 4s
      expect.measured: { latency: 2033.5ms..2034.5ms }
    # A reports immediately that its backup has the state, so B can take over even though A never pings again.
    primary dies:
      script: [{ at: 2600ms, through: B, do: put x 1, expect: ok }]
      faults: [{ crash: A, at: 100ms }]
      run.for: 4s
      expect.measured: { latency: 0.75ms..1.25ms }
    # It resumes in the same view, pings twice, and sends its state again.
    primary restarts:
      faults: [{ crash: A, at: 100ms, until: 200ms }]
      expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 17 }
    # It has the state on its disk, pings, and takes the next request.
    backup restarts:
      faults: [{ crash: B, at: 100ms, until: 200ms }]
      expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 14 }
    # A server that dies while the view service is down is replaced one `timeout` after the restart.
    view service restarts:
      faults: [{ crash: V, at: 100ms, until: 200ms }, { crash: B, at: 150ms }]
      run.for: 4s
      expect.measured: { latency: 2211.5ms..2212.5ms }
    # Each server pings nine more times, and asks for a reply with every third ping: 13 + 2 * (9 + 3 * 2).
    idle:
      run.for: 10s
      expect.measured: { messages_per_request: 43, isolation_detected: 0% }
    # V has replaced A but cannot notify it. B does so when A forwards a request.
    deposed by its backup:
      script: [{ at: 3s, through: A, do: put x 1 }, { at: 3100ms, through: B, do: put x 2 }]
      faults: [{ partition: V | A, at: 100ms }]
      run.for: 4s
      expect.measured: { primary_deposed: 100% }
measure: [latency, messages_per_request]
run: { for: 1s, seeds: 0..1 }
expect:
  always: all
