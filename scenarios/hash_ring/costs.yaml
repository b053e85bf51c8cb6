about: >
  Checks that a membership change takes four message hops. They are the new ring, the key transfers (parcels),
  their acknowledgements, and the completion reports. Nothing waits for a timer, and nothing is sent afterwards.
protocol: hash_ring
nodes: [Keeper, A, B, { name: C, config: { member: false } }]
config: { retry: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 100ms, through: Keeper, do: add C, expect: ok }
matrix:
  order:
    # Three nodes receive the ring and report back. A and B each send two parcels, which are acknowledged.
    add: { expect.measured: { latency: 40ms..49ms, messages_per_request: 14 } }
    # A waits only for B's parcel, and B waits only for the acknowledgement.
    remove:
      script: [{ at: 100ms, through: Keeper, do: remove B, expect: ok }]
      expect.measured: { latency: 40ms..49ms, messages_per_request: 6 }
    # The notice that B is gone immediately follows the new ring, and A still remembers it after a restart.
    leave out a dead node:
      script: [{ at: 100ms, through: Keeper, do: "members A,C", expect: ok }]
      faults: [{ crash: B, at: 50ms }, { crash: A, at: 500ms, until: 600ms }]
      expect.measured: { latency: 40ms..49ms }
    # Two hops after the second request, A and B stop waiting for C, which is dead, so the first request takes
    # 121 ms. The second request starts the next change when it is retried.
    a node dies while it joins:
      clients: { timeout: 1s, retry: 150ms }
      script:
        - { at: 100ms, through: Keeper, do: add C, expect: ok }
        - { at: 200ms, through: A, do: "members A,B", expect: ok }
      faults: [{ crash: C, at: 50ms }]
      expect.measured: { latency: 150ms..190ms }
    # The keeper and the other server both redirect to the owner, so two of the three requests take one round
    # trip.
    reads:
      script:
        - { at: 100ms, through: Keeper, do: get x, expect: ok }
        - { at: 100ms, through: A, do: get x, expect: ok }
        - { at: 100ms, through: B, do: get x, expect: ok }
      expect.measured: { latency: 13ms..14ms, key_in_transit: 0% }
run: { for: 2s, seeds: 0..10 }
expect:
  always: all
  eventually: { rebalancing_completes: 1s }
