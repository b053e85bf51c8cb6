about: Runs Maelstrom's pn-counter workload under one kind of fault at a time.
protocol: maelstrom
nodes:
  - n0
  - { name: n1, clock: { skew: +1ms } }
  - { name: n2, clock: { skew: +2ms } }
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: pn-counter }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 3, think: 20ms..200ms, timeout: 5s, until: 5s, mix: { add: 25%, subtract: 25%, count: 50% } }
script:
  - { at: 15s, through: n0, do: count finally, expect: ok }
  - { at: 15s, through: n1, do: count finally, expect: ok }
  - { at: 15s, through: n2, do: count finally, expect: ok }
matrix:
  fault:
    partition: { faults: [{ partition: "n0 | n1,n2", at: 1s, until: 4s }] }
    one-way cut: { faults: [{ cut: "n0 -> n1,n2", at: 1s, until: 4s }] }
    dropped messages:
      faults:
        - { link: "n0 -> n1,n2", loss: 20%, at: 1s, until: 4s }
        - { link: "n1 -> n0,n2", loss: 20%, at: 1s, until: 4s }
        - { link: "n2 -> n0,n1", loss: 20%, at: 1s, until: 4s }
    duplicated messages:
      faults:
        - { link: "n0 -> n1,n2", duplicate: 20%, at: 1s, until: 4s }
        - { link: "n1 -> n0,n2", duplicate: 20%, at: 1s, until: 4s }
        - { link: "n2 -> n0,n1", duplicate: 20%, at: 1s, until: 4s }
    reordered messages: { faults: [{ link: all, latency: 1ms..300ms, at: 1s, until: 4s }] }
    pause: { faults: [{ pause: n0, at: 1s, until: 3s }] }
    clock jump: { faults: [{ clock_jump: n0, by: -1s, at: 2s }] }
    crash: { faults: [{ crash: n0, at: 2s, until: 3s }] }
run: { for: 20s, seeds: 0..20 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, right_sum] }
