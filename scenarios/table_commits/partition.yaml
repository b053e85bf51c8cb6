about: >
  Is the table available during a partition? An engine that is cut off from the catalogue can neither commit nor read,
  because it cannot know the current snapshot. The other engines carry on, and it sees their commits afterwards.
protocol: table_commits
nodes: [catalogue, store, A, B]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { timeout: 500ms, retry: 100ms }
script:
  - { at: 1000ms, through: A, do: append x, expect: "value x []" }
  - { at: 3000ms, through: A, do: append x, expect: ok }
  - { at: 3000ms, through: B, do: append x, expect: no_reply }
  - { at: 4000ms, through: B, do: read x, expect: no_reply }
  - { at: 9000ms, through: B, do: read x, expect: ok }
faults:
  - partition: catalogue,store,A | B
    at: 2s
    until: 8s
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
