about: >
  A change of the ring takes four hops between nodes: the ring, the parcels, their acknowledgements and the reports. Nothing
  waits for a timer, and nothing is sent afterwards.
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
    # Three nodes get the ring and report; A and B send two parcels each, which are acknowledged.
    add: { expect.measured: { latency: 40ms..49ms, messages_per_request: 14 } }
    # A has nothing to wait for but the parcel of B, and B nothing but its acknowledgement.
    remove:
      script: [{ at: 100ms, through: Keeper, do: remove B, expect: ok }]
      expect.measured: { latency: 40ms..49ms, messages_per_request: 6 }
    # The news that B is gone follows the ring at once, and A still knows it after a restart.
    leave out a dead node:
      script: [{ at: 100ms, through: Keeper, do: "members A,C", expect: ok }]
      faults: [{ crash: B, at: 50ms }, { crash: A, at: 500ms, until: 600ms }]
      expect.measured: { latency: 40ms..49ms }
    # Two hops after the second order, A and B no longer wait for the dead C: the first order has taken 121 ms. The
    # second one begins the next change when it is retried.
    a node dies while it joins:
      clients: { timeout: 1s, retry: 150ms }
      script:
        - { at: 100ms, through: Keeper, do: add C, expect: ok }
        - { at: 200ms, through: A, do: "members A,B", expect: ok }
      faults: [{ crash: C, at: 50ms }]
      expect.measured: { latency: 150ms..190ms }
    # The keeper and the other server each name the owner: one round trip for two of three requests.
    reads:
      script:
        - { at: 100ms, through: Keeper, do: get x, expect: ok }
        - { at: 100ms, through: A, do: get x, expect: ok }
        - { at: 100ms, through: B, do: get x, expect: ok }
      expect.measured: { latency: 13ms..14ms, on_its_way: 0% }
run: { for: 2s, seeds: 0..10 }
expect:
  always: all
  eventually: { settled: 1s }
