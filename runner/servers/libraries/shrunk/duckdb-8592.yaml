# assertions does not hold: the check on n0 failed: it exited with code 1.
# Shrunk from seed 1 with DuckDB 0.8.1:
#   from 1 fault, 0 requests, 1 node, 1.05s, 45 events
#   to   1 fault, 0 requests, 1 node, 1.05s, 45 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk/duckdb-8592.yaml --seed 1
about: >-
  Reproduces a violation of the `assertions` property: the check on n0 failed: it exited with code
  1.
protocol: linux
nodes: [n0]
config:
  workload: duckdb_rows.py insert
  check: duckdb_rows.py check
  fsync: ext4
disk: { fsync: 1ms..5ms, lose_unsynced: 50% }
faults:
  - crash: n0
    at: 41ms
    until: 1041ms
run: { for: 1min, seeds: 1..2, ending: { enabled: false } }
expect: { always: [assertions] }
regression:
  variations: 100
  vary: [schedule]
  unpinned:
    - 'faults=[{ crash: it, when: { reached: wrote, chance: 5%, times: 1, after: 0ms..5ms }, lasting: 1s }]'
    - 'disk={ fsync: 1ms..5ms, lose_unsynced: 50%, torn_write: 50% }'
    - run.for=1min
