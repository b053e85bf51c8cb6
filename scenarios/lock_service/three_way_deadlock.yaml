about: >
  A deadlock among three clients is detected in the wait-for graph. A holds x and waits for y, B holds y and
  waits for z, and C holds z and requests x. That would complete a cycle, so C is refused. It releases z, and
  the others get their locks in turn.
protocol: lock_service
nodes: [S, A, B, C]
config: { lease: 5s }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { timeout: 4s }
script:
  - { at: 1000ms, through: A, do: acquire x, expect: ok }
  - { at: 1000ms, through: B, do: acquire y, expect: ok }
  - { at: 1000ms, through: C, do: acquire z, expect: ok }
  - { at: 1200ms, through: A, do: acquire y, expect: "value #5 held 1" }
  - { at: 1300ms, through: B, do: acquire z, expect: "value #4 held 1" }
  - { at: 1400ms, through: C, do: acquire x, expect: value deadlock }
  - { at: 1500ms, through: C, do: release z, expect: value released }
  - { at: 1600ms, through: B, do: release y, expect: value released }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms }
  sometimes: [deadlock]
