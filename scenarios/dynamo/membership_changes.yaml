about: >
  Checks that membership changes take effect once, need no retry, and never leave fewer members than replicas.
  The replicas of x are A, B and D.
protocol: dynamo
nodes: [A, B, C, D, E]
config: { interval: 100ms, timeout: 1h }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 150ms, through: B, do: remove C, expect: ok }
  - { at: 550ms, through: A, do: remove E, expect: ok }
  - { at: 950ms, through: A, do: remove D, expect: refused }
matrix:
  case:
    # The keeper (the node that manages membership) fetches its own keys at the next heartbeat, 50 ms later, and
    # completes the change at the heartbeat after that.
    two members leave: { expect.measured: { latency: 150ms..170ms, removal_refused: 100% } }
    # Requests that are waiting for a dead replica continue as soon as the next ring takes effect, and finish
    # one round trip after 500 ms. The removal takes 150 ms.
    a dead replica leaves:
      faults: [{ crash: D, at: 100ms }]
      script:
        - { at: 150ms, through: B, do: put x 1 at all, expect: ok }
        - { at: 150ms, through: C, do: get x at all, expect: ok }
        - { at: 150ms, through: E, do: get x at all, expect: ok }
        - { at: 350ms, through: A, do: remove D, expect: ok }
      expect.measured: { latency: 310ms..335ms }
    # The keeper finds the original request on its disk, so it does not refuse the retry on the grounds that C
    # has already left.
    the keeper restarts:
      clients.retry: 300ms
      faults: [{ crash: A, at: 160ms, until: 250ms }]
      script: [{ at: 150ms, through: A, do: remove C, expect: ok }]
    # C is removed from the ring as unresponsive and then comes back, so it is a member again and can be
    # removed.
    a member returns:
      config.failover_after: 250ms
      faults: [{ pause: C, at: 150ms, until: 800ms }]
      script: [{ at: 1500ms, through: A, do: remove C, expect: ok }]
      expect.sometimes: [failed_over, member_rejoined]
    # The new replica of x fetches it from the old replicas, before any hand-off or anti-entropy.
    keys are fetched:
      config.interval: 1s
      script:
        - { at: 150ms, through: A, do: put x 1 at all, expect: ok }
        - { at: 300ms, through: A, do: remove D }
        - { at: 400ms, through: C, do: get x at one, expect: value 1 }
        - { at: 400ms, through: E, do: get x at one, expect: value 1 }
    # Replicas with identical copies exchange only hashes, even after a restart. Each of the 19 ticks costs five
    # hashes, four heartbeats and their replies; the first ring and the write cost 12 messages.
    nothing to compare:
      faults: [{ crash: B, at: 410ms, until: 420ms }]
      script: [{ at: 150ms, through: A, do: put x 1 at all, expect: ok }]
      expect.measured: { messages_per_request: 255..260 }
run: { for: 1990ms, seeds: 0..5 }
expect: { always: all }
