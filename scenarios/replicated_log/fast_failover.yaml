about: >
  Two failovers happen in quick succession (KIP-279). A and C have a second record when A crashes. B becomes leader
  without it, and appends its own record at the same offset. B crashes before C learns of this, and C becomes leader
  with A's record. When B returns, its last record has an epoch that C never had. B must truncate it, even though C
  has the same number of records.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
script:
  - { at: 500ms, through: A, do: produce 1, expect: value offset 0 }
  - { at: 1000ms, through: A, do: produce 2 }
  - { at: 1350ms, through: B, do: produce 3, expect: not_ok }
  - { at: 2500ms, through: C, do: produce 4, expect: value offset 2 }
  - { at: 4500ms, through: B, do: consume 1, expect: value 2 at 1 }
faults:
  - { partition: "B | A,C", at: 950ms, until: 3s }
  - { crash: A, at: 1030ms, until: 3s }
  - { crash: B, at: 1400ms, until: 3s }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 1s, same_log: 2s, all_in_sync: 1s }
  sometimes: [unknown_epoch, truncated]
