about: >
  An overloaded node hands a shard to another node, or splits one. It hands the shard over if the receiver would then
  have less load than it had itself, and otherwise splits a shard at the midpoint of its load. Rows stay where they
  are if the load is even, or if all requests are for one row.
protocol: regions
nodes: [A, B, C]
config: { regions: 1, overload_threshold: 60%, heartbeat: 300ms }
network: { latency: 1ms }
clients: { count: 3, think: 20ms, timeout: 1s, keys: 30, mix: { get: 100% } }
matrix:
  load:
    # A serves all requests for two seconds, and half of them for three.
    one shard: { expect.measured: { busiest_node: 65%..76%, shard_split: 100%, lease_transferred: 100% } }
    three shards: { config.regions: 3, expect.measured: { busiest_node: 33%..40%, lease_transferred: 0% } }
    one row: { clients.keys: 1, expect.measured: { shard_split: 0%, lease_transferred: 0% } }
    # A has two shards with two requests each, B has two requests, and C has none. After taking a shard, C would have
    # fewer than A's four, but B would not.
    one idle node:
      config.regions: 2
      clients: { timeout: 1s }
      script:
        - { at: 500ms, through: A, do: split z, expect: ok }
        - { at: 600ms, through: B, do: get y, expect: ok }
        - { at: 700ms, through: B, do: get y, expect: ok }
        - { at: 1100ms, through: A, do: get x, expect: ok }
        - { at: 1200ms, through: A, do: get x, expect: ok }
        - { at: 1300ms, through: A, do: get z, expect: ok }
        - { at: 1400ms, through: A, do: get z, expect: ok }
      expect.measured: { lease_transferred: 100% }
measure: [busiest_node]
run: { for: 5s, seeds: 0..5 }
expect: { always: all }
