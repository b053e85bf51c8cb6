about: >
  Measures the messages and latency of writes and reads on four disks. Each message takes 1 ms.
protocol: erasure_code
nodes: [A, B, C, D]
config: { repair_interval: 1h }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1, expect: ok }
matrix:
  case:
    # Two round trips to the three other disks, plus a notice that the version is complete: 5 × 3 messages.
    write: { expect.measured: { messages_per_request: 15, latency: 3.9ms..4.1ms } }
    # A complete version is read in one round trip, even after all disks have restarted. The write of y also
    # syncs the record that x is complete: (15 + 15 + 6) / 3 messages.
    read after a restart:
      script:
        - { at: 0s, through: A, do: put x 1 }
        - { at: 50ms, through: A, do: put y 2 }
        - { at: 500ms, through: B, do: get x, expect: value 1 }
      faults: [{ crash: "A,B,C,D", at: 100ms, until: 200ms }]
      expect.measured: { messages_per_request: 12 }
    # Each disk sends its list of objects four times, and none has anything to rebuild.
    nothing to heal: { config.repair_interval: 220ms, expect.measured: { messages_per_request: 31 } }
    # D misses its shard, but learns that the version is complete. Its shard is still rebuilt, so C and D alone
    # can reconstruct x.
    complete without a shard:
      config.repair_interval: 20ms
      script:
        - { at: 0s, through: A, do: put x 1, expect: ok }
        - { at: 600ms, through: C, do: get x, expect: value 1 }
      faults: [{ cut: A -> D, at: 1500us, until: 3500us }, { crash: "A,B", at: 500ms }]
run: { for: 1s, seeds: 0..10 }
expect: { always: all }
