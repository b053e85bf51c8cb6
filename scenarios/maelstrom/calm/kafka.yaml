about: Runs Maelstrom's kafka workload without faults.
protocol: maelstrom
nodes:
  - n0
  - { name: n1, clock: { skew: +1ms } }
  - { name: n2, clock: { skew: +2ms } }
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: kafka }
network: { latency: 1ms..10ms }
clients: { count: 3, think: 20ms..200ms, timeout: 5s, until: 5s, keys: 3, mix: { send: 50%, poll: 35%, commit: 10%, assign: 5% } }
script:
  - { at: 15s, through: n0, do: drain 3, expect: ok }
  # Every kind of request must succeed once, and faults may have hit the few random ones.
  - { at: 15s, through: n0, do: commit }
  - { at: 15s, through: n0, do: assign 3 }
run: { for: 20s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, logs_keep_order] }
