about: >
  Inserts rows into DuckDB until the power is cut, and then looks for those that were committed.
  It needs `pip install duckdb`, and 0.8.1 fails it.
protocol: linux
nodes: [n0]
config:
  workload: duckdb_rows.py insert
  check: duckdb_rows.py check
  fsync: ext4
disk: { fsync: 1ms..5ms, lose_unsynced: 50%, torn_write: 50% }
faults:
  - { crash: it, when: { reached: wrote, chance: 5%, times: 1, after: 0ms..5ms }, lasting: 1s }
run: { for: 1min, seeds: 0..100 }
expect: { always: [assertions] }
