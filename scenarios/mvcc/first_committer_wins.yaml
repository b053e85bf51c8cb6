about: >
  Two transactions update the same balance concurrently, and only the first to commit succeeds. Both read a
  balance of 100 and write a new one, and each sees its own write. The second commit returns `conflict`.
protocol: mvcc
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
script:
  - { at: 100ms, through: A, do: put x 100, expect: value done }
  - { at: 200ms, through: A, do: commit, expect: value committed at 1 }
  - { at: 1000ms, through: B, do: get x, expect: value 100 }
  - { at: 1000ms, through: C, do: get x, expect: value 100 }
  - { at: 1100ms, through: B, do: put x 150, expect: value done }
  - { at: 1100ms, through: C, do: put x 200, expect: value done }
  - { at: 1200ms, through: B, do: get x, expect: value 150 }
  - { at: 1200ms, through: C, do: get x, expect: value 200 }
  - { at: 1300ms, through: B, do: commit, expect: value committed at 2 }
  - { at: 1400ms, through: C, do: commit, expect: value conflict }
  - { at: 2s, through: C, do: get x, expect: value 150 }
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 100ms }
  sometimes: [conflict]
