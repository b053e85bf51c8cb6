about: >
  A chain in the wait-for graph is not a deadlock: C waits for A, and A waits for B, which is not waiting. No
  request is refused, and each client gets its lock when the previous holder releases it.
protocol: lock_service
nodes: [S, A, B, C]
config: { lease: 5s }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { timeout: 4s }
script:
  - { at: 1000ms, through: A, do: acquire x, expect: ok }
  - { at: 1000ms, through: B, do: acquire y, expect: ok }
  - { at: 1200ms, through: A, do: acquire y, expect: "value #3 held 1" }
  - { at: 1300ms, through: C, do: acquire x, expect: "value #4 held 1" }
  - { at: 1500ms, through: B, do: release y, expect: value released }
  - { at: 1600ms, through: A, do: release x, expect: value released }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms }
