about: >
  Threads write to an embedded store on n0, which is killed or loses power during commits,
  maintenance and recovery. n1 remembers what was acknowledged. SQLite passes, but fails with
  `--set config.env.SYNCHRONOUS=OFF`. `--set config.vars.store=NAME` tests NAME_store.py instead.
protocol: linux
nodes:
  - { name: n0, config: { done: ^finished, progress: ^committed } }
  - { name: n1, config: { setup: "true", command: "witness.py {{ address }}" } }
config:
  vars: { store: sqlite }
  env: { SYNCHRONOUS: EXTRA }
  setup: python3 /app/workload.py {{ store }}
  command: workload.py {{ store }} n1
  ready: ^ready
  forbid: [^WRONG]
  control_runs: suspected     # one in each seed, because the workload logs each failure at once
  points:
    writing: ~
    syncing: ~
    opening: ^opening
    committed: ^committed
    maintaining: ^maintaining
    maintained: ^maintained
    closing: ^closing
  fsync: ext4
  pauses: true
network: { latency: 100us }
disk: { fsync: 1ms..5ms, lose_unsynced: 50% }
faults:
  - { crash: n0, when: { reached: syncing, chance: 1%, times: 3, after: 0ms..4ms }, lasting: 10ms }
  - { kill: n0, when: { reached: syncing, chance: 0.5%, times: 2, after: 0ms..4ms }, lasting: 10ms }
  - { kill: n0, when: { reached: writing, chance: 2%, times: 2 }, lasting: 10ms }
  - { crash: n0, when: { reached: committed, chance: 0.5%, times: 2, after: 0ms..2ms }, lasting: 10ms }
  - { crash: n0, when: { reached: maintaining, chance: 15%, times: 2, after: 0ms..30ms }, lasting: 10ms }
  - { crash: n0, when: { reached: opening, chance: 25%, times: 2, after: 0ms..40ms }, lasting: 10ms }
  - { crash: n0, when: { reached: closing, times: 1, after: 0ms..30ms }, lasting: 10ms }
run: { for: 2min, seeds: 0..20 }
expect: { always: [assertions, stays_up], sometimes: [maintained], schedule: optional }
