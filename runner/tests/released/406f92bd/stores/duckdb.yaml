about: >
  DuckDB commits once, and is killed during the checkpoint that follows. In 2.0.1, this
  can tear a metadata block that is still in use.
protocol: linux
nodes:
  - { name: n0, config: { done: ^finished } }
  - { name: n1, config: { setup: "true", command: "witness.py {{ address }}" } }
config:
  setup: python3 /app/workload.py duckdb
  command: workload.py duckdb n1
  env: { WRITERS: 1, TRANSACTIONS: 1 }
  ready: ^ready
  forbid: [^WRONG]
  points: { writing: ~, syncing: ~ }
  fsync: ext4
network: { latency: 100us }
disk: { fsync: 2ms }
faults:
  - { kill: n0, when: { reached: writing, nth: 3 }, lasting: 10ms }
run: { for: 10s, seeds: 0..10 }
expect: { always: [assertions, stays_up] }
