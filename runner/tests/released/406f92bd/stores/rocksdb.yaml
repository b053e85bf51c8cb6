about: >
  RocksDB is killed during a commit, recovers, commits again and loses power. With
  `avoid_flush_during_recovery`, version 11.8.1 never syncs the log that it has recovered.
protocol: linux
nodes:
  - { name: n0, config: { done: ^finished } }
  - { name: n1, config: { setup: "true", command: "witness.py {{ address }}" } }
config:
  setup: python3 /app/workload.py rocksdb
  command: workload.py rocksdb n1
  env: { WRITERS: 1, TRANSACTIONS: 4, ROCKSDB_OPTIONS: avoid_flush_during_recovery=1 }
  ready: ^ready
  forbid: [^WRONG]
  points: { first: ^committed 1, last: ^committed 4 }
  fsync: ext4
network: { latency: 100us }
disk: { fsync: 12ms, lose_unsynced: 50% }
faults:
  - { kill: n0, when: { reached: first, times: 1, after: 11.5ms }, lasting: 10ms }
  - { crash: n0, when: { reached: last, times: 1, after: 1ms }, lasting: 10ms }
run: { for: 10s, seeds: 0..10 }
expect: { always: [assertions, stays_up] }
