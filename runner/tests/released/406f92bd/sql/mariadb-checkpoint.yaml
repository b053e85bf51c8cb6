about: >
  Cuts MariaDB's power while inserts into a small log force frequent checkpoints. See
  results/new-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0]
config:
  package: mariadb-server
  fsync: ext4
  vars: { flush_method: O_DIRECT }
  setup: |
    mariadb-install-db --defaults-file=/etc/my.cnf --skip-name-resolve
    mariadbd --defaults-file=/etc/my.cnf --bootstrap < /etc/schema.sql
  command: mariadbd --defaults-file=/etc/my.cnf --skip-grant-tables
  ready: ready for connections
  workload: sh -c 'mariadb --defaults-file=/etc/my.cnf < /etc/work.sql'
  check: sh -e /etc/check.sh
  files:
    /etc/my.cnf: |
      [mysqld]
      datadir = /data/db
      socket = /tmp/my.sock
      innodb_buffer_pool_size = 16M
      innodb_log_file_size = 4M
      innodb_flush_method = {{ flush_method }}
      [mysql]
      socket = /tmp/my.sock
      database = app
      unbuffered
      skip_column_names
    /etc/schema.sql: |
      CREATE DATABASE app;
      CREATE TABLE app.t (id INT PRIMARY KEY, filler VARBINARY(4000));
    /etc/work.sql: |
      DELIMITER //
      LOOP
        SELECT IFNULL(MAX(id), 0) INTO @last FROM t;
        INSERT INTO t SELECT @last + seq, REPEAT('x', 4000) FROM seq_1_to_20;
        SELECT @last + 20;
        DO SLEEP(0.01);
      END LOOP //
    /etc/check.sh: |
      last=$(tail -n 1)
      found=$(mariadb --defaults-file=/etc/my.cnf --execute "SELECT COUNT(*) FROM t WHERE id <= 0$last")
      echo "found $found of $last acknowledged rows" >&2
      test "$found" -eq "0$last"
disk: { fsync: 1ms..5ms }
faults: [{ crash: it, when: { reached: ready, times: 1, after: 1s..2s }, lasting: 10ms }]
run: { for: 5s, seeds: 0..12 }
expect: { always: [assertions, stays_up] }
