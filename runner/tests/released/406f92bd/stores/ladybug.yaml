about: >
  Ladybug commits once, and loses power during the checkpoint that follows. Version 0.22.0
  has logged that checkpoint as complete before its new pages are durable.
protocol: linux
nodes:
  - { name: n0, config: { done: ^finished } }
  - { name: n1, config: { setup: "true", command: "witness.py {{ address }}" } }
config:
  setup: python3 /app/workload.py ladybug
  command: workload.py ladybug n1
  env: { WRITERS: 1, TRANSACTIONS: 1 }
  ready: ^ready
  forbid: [^WRONG]
  points: { syncing: ~ }
  fsync: ext4
network: { latency: 100us }
disk: { fsync: 2ms, lose_unsynced: 50% }
faults:
  - { crash: n0, when: { reached: syncing, nth: 8, after: 1ms }, lasting: 10ms }
run: { for: 10s, seeds: 0..10 }
expect: { always: [assertions, stays_up] }
