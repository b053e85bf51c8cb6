about: >
  Measures the messages and latency of a request, with and without faults. Each message takes 1 ms. Status messages
  and view changes can each mask a bug in the other, so most cases enable only one of them.
protocol: pbft
nodes: [A, B, C, D]
config: { status_interval: 1h, view_change_timeout: 400ms }
network: { latency: 1ms }
clients: { count: 1, timeout: 3s, retry: 100ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
matrix:
  case:
    # Request, pre-prepare, prepare, commit and reply: 5 ms, and 3 + 3 × 3 + 4 × 3 messages between replicas.
    calm: { expect.measured: { messages_per_request: 24, latency: 4.9ms..5.1ms } }
    # A backup forwards the request of a client located with it. The client completes on the second reply.
    through a backup:
      clients.count: ~
      script: [{ at: 0s, through: B, do: put x 1 }]
      expect.measured: { messages_per_request: 25, latency: 4.9ms..5.1ms }
    # Each replica announces its checkpoint to the others: 4 × 3 more messages.
    checkpoint: { config.checkpoint_after: 1, expect.measured: { messages_per_request: 36, latency: 4.9ms..5.1ms } }
    # While the first batch is in flight, three requests wait, and share the second: (5 + 3 × 8) / 4 ms.
    batch:
      config.max_in_flight: 1
      clients.count: 4
      script:
        - { at: 0s, by: c1, do: put x 1 }
        - { at: 0s, by: c2, do: put x 2 }
        - { at: 0s, by: c3, do: put x 3 }
        - { at: 0s, by: c4, do: put x 4 }
      expect.measured: { messages_per_request: 12, latency: 7.15ms..7.35ms }
    # The retry reaches the backups at 101 ms. They wait 400 ms; view change, new view, prepare, commit and reply follow.
    dead primary: { faults: [{ crash: A, at: 0s }], expect.measured: { latency: 505.9ms..506.1ms } }
    # The backups wait twice as long for B's view.
    two dead primaries:
      nodes: [A, B, C, D, E, F, G]
      faults: [{ crash: "A,B", at: 0s }]
      expect.measured: { latency: 1306.9ms..1307.1ms }
    # B has not seen the request. It joins the two replicas that want its view, and they forward the request. So seven
    # steps follow the 301 ms and 400 ms, instead of five.
    unknown to the next primary:
      clients.retry: 300ms
      faults: [{ crash: A, at: 0s }, { cut: c1 -> B, at: 0s }]
      expect.measured: { latency: 707.9ms..708.1ms }
    # Duplicates trigger no extra messages: 6 + 2 forwarded requests, 9 view changes, 3 new views, and 3 + 6 + 9.
    duplicates:
      clients.retry: 300ms
      network.duplicate: 100%
      faults: [{ crash: A, at: 0s }]
      expect.measured: { messages_per_request: 38 }
    # The backups know the request only from the pre-prepare, at 2 ms. The new view carries it over.
    lost commits:
      clients.retry: 3s
      faults: [{ drop: true, when: { message: Commit, until: 10ms } }]
      expect.measured: { latency: 406.9ms..407.1ms }
    # A single replica cannot force a view change.
    one suspects:
      clients.count: ~
      script: [{ at: 0s, through: B, do: put x 1 }]
      faults: [{ cut: A -> B, at: 0s }]
      expect.measured: { primary_timed_out: 100%, joined_view_change: 0% }
    # B already has C's prepare when the pre-prepare arrives 4 ms late, and commits immediately.
    votes first:
      network.links: { A -> B: { latency: 5ms } }
      faults: [{ crash: D, at: 0s }]
      expect.measured: { latency: 8.9ms..9.1ms }
    # D is dead, so all the others are needed. C's votes are lost, and it resends them when it restarts.
    restart:
      faults: [{ crash: D, at: 0s }, { cut: "C -> A,B", at: 0s, until: 10ms }, { crash: C, at: 5ms, until: 20ms }]
      expect.measured: { latency: 22.9ms..23.1ms }
    # Two identical status messages show that a replica is stuck, and at 42 ms it receives what it was missing.
    lost pre-prepares:
      run.for: 100ms
      config: { status_interval: 20ms, view_change_timeout: 1h }
      faults: [{ crash: D, at: 0s }, { cut: "A -> B,C", at: 0s, until: 10ms }]
      expect.measured: { latency: 44.9ms..45.1ms }
    lost prepares:
      run.for: 100ms
      config: { status_interval: 20ms, view_change_timeout: 1h }
      faults: [{ crash: D, at: 0s }, { cut: "C -> A,B", at: 0s, until: 10ms }]
      expect.measured: { latency: 43.9ms..44.1ms }
    # Two sequence numbers fit between the water marks. The third request waits until 42 ms for a checkpoint: (5 + 5 +
    # 26) / 3 ms.
    lost checkpoints:
      config: { status_interval: 20ms, view_change_timeout: 1h, checkpoint_after: 1 }
      clients.retry: 3s
      script: [{ at: 0s, by: c1, do: put x 1 }, { at: 10ms, by: c1, do: put x 2 }, { at: 20ms, by: c1, do: put x 3 }]
      faults: [{ drop: true, when: { message: Checkpoint, until: 30ms } }]
      run.for: 100ms
      expect.measured: { latency: 11.9ms..12.1ms }
    # A missed a view change, and is sent the new view in response to its status message. It is needed when D dies:
    # (506 + 5) / 2 ms.
    missed view:
      config.status_interval: 300ms
      script: [{ at: 0s, by: c1, do: put x 1 }, { at: 2s, by: c1, do: put x 2 }]
      faults: [{ crash: A, at: 0s, until: 1s }, { crash: D, at: 1900ms }]
      expect.measured: { latency: 255.4ms..255.6ms }
run: { for: 3s, seeds: 0..10 }
expect:
  always: all
  measured: { answered: 100% }
