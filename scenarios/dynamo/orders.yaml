about: >
  Orders take effect once and without a retry, and a ring never has fewer members than a key has replicas. The replicas of x
  are A, B and D.
protocol: dynamo
nodes: [A, B, C, D, E]
config: { interval: 100ms, patience: 1h }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 150ms, through: B, do: remove C, expect: ok }
  - { at: 550ms, through: A, do: remove E, expect: ok }
  - { at: 950ms, through: A, do: remove D, expect: refused }
matrix:
  case:
    # The keeper fetches its own keys with the next heartbeat, 50 ms later, and completes the change with the one after it.
    two members leave: { expect.measured: { latency: 150ms..170ms, too_few_left: 100% } }
    # Requests that wait for a dead replica go on with the next ring, as soon as it holds: a round trip after 500 ms. The
    # order takes 150 ms.
    a dead replica leaves:
      faults: [{ crash: D, at: 100ms }]
      script:
        - { at: 150ms, through: B, do: put x 1 at all, expect: ok }
        - { at: 150ms, through: C, do: get x at all, expect: ok }
        - { at: 150ms, through: E, do: get x at all, expect: ok }
        - { at: 350ms, through: A, do: remove D, expect: ok }
      expect.measured: { latency: 310ms..335ms }
    # The retry finds the order on the disk of the keeper, and is not refused because C has left already.
    the keeper restarts:
      clients.retry: 300ms
      faults: [{ crash: A, at: 160ms, until: 250ms }]
      script: [{ at: 150ms, through: A, do: remove C, expect: ok }]
    # C is taken off the ring and returns: it is a member again, and can be removed.
    a member returns:
      config.failover: 250ms
      faults: [{ pause: C, at: 150ms, until: 800ms }]
      script: [{ at: 1500ms, through: A, do: remove C, expect: ok }]
      expect.sometimes: [failed_over, returned]
    # The new replica of x fetches it from the old ones, before any hand-off or comparison.
    keys are fetched:
      config.interval: 1s
      script:
        - { at: 150ms, through: A, do: put x 1 at all, expect: ok }
        - { at: 300ms, through: A, do: remove D }
        - { at: 400ms, through: C, do: get x at one, expect: value 1 }
        - { at: 400ms, through: E, do: get x at one, expect: value 1 }
    # Replicas with the same copies send nothing but hashes, also after a restart.
    # Each of 19 ticks costs five hashes, four heartbeats and their answers; the first ring and the write 12 messages.
    nothing to compare:
      faults: [{ crash: B, at: 410ms, until: 420ms }]
      script: [{ at: 150ms, through: A, do: put x 1 at all, expect: ok }]
      expect.measured: { messages_per_request: 255..260 }
run: { for: 1990ms, seeds: 0..5 }
expect: { always: all }
