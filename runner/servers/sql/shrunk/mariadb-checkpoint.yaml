# stays_up does not hold: the server on n0 ended: it exited with code 1.
# Shrunk from seed 2 with MariaDB 10.11.19:
#   from 1 fault, 0 requests, 1 node, 2.09s, 970 events
#   to   1 fault, 0 requests, 1 node, 2.09s, 982 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk/mariadb-checkpoint.yaml --seed 2
about: >-
  Reproduces a violation of the `stays_up` property: the server on n0 ended: it exited with code 1.
protocol: linux
nodes: [n0]
config:
  package: mariadb-server
  fsync: ext4
  vars: { flush_method: fsync }
  setup: "mariadb-install-db --defaults-file=/etc/my.cnf --skip-name-resolve\nmariadbd --defaults-file=/etc/my.cnf --bootstrap < /etc/schema.sql\n"
  command: mariadbd --defaults-file=/etc/my.cnf --skip-grant-tables
  ready: ready for connections
  workload: sh -c 'mariadb --defaults-file=/etc/my.cnf < /etc/work.sql'
  check: sh -e /etc/check.sh
  files:
    /etc/my.cnf: "[mysqld]\ndatadir = /data/db\nsocket = /tmp/my.sock\ninnodb_buffer_pool_size = 16M\ninnodb_log_file_size = 4M\ninnodb_flush_method = {{ flush_method }}\n[mysql]\nsocket = /tmp/my.sock\ndatabase = app\nunbuffered\nskip_column_names\n"
    /etc/schema.sql: "CREATE DATABASE app;\nCREATE TABLE app.t (id INT PRIMARY KEY, filler VARBINARY(4000));\n"
    /etc/work.sql: "DELIMITER //\nLOOP\n  SELECT IFNULL(MAX(id), 0) INTO @last FROM t;\n  INSERT INTO t SELECT @last + seq, REPEAT('x', 4000) FROM seq_1_to_20;\n  SELECT @last + 20;\n  DO SLEEP(0.01);\nEND LOOP //\n"
    /etc/check.sh: "last=$(tail -n 1)\nfound=$(mariadb --defaults-file=/etc/my.cnf --execute \"SELECT COUNT(*) FROM t WHERE id <= 0$last\")\necho \"found $found of $last acknowledged rows\" >&2\ntest \"$found\" -eq \"0$last\"\n"
disk: { fsync: 1ms..5ms }
faults:
  - crash: n0
    at: 2054ms
    until: 2064ms
run: { for: 5s, seeds: 2..3, ending: { enabled: false } }
expect: { always: [stays_up] }
regression:
  variations: 10
  vary: [schedule]
  unpinned:
    - 'faults=[{ crash: it, when: { reached: ready, times: 1, after: 1s..2s }, lasting: 10ms }]'
    - 'disk={ fsync: 1ms..5ms }'
    - run.for=5s
