about: >
  How does an Iceberg-style table handle two concurrent writers? Both read the same snapshot, and the first one
  commits. The other gets a conflict, reapplies its change to the new snapshot, and commits too, so no change is lost.
protocol: table_commits
nodes: [catalogue, store, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
script:
  - { at: 100ms, through: A, do: append x, expect: "value x []" }
  - { at: 1s, through: A, do: append x, expect: ok }
  - { at: 1s, through: B, do: append x, expect: ok }
  - { at: 1s, through: C, do: append y, expect: ok }
  - { at: 2s, through: C, do: "read x,y", expect: ok }      # all four, or `serializable` is violated
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [conflict]
