about: >
  Transactions on lists and bank accounts in MariaDB. With `--set config.vars.snapshots=OFF`, which
  is the default in 10.11, REPEATABLE READ loses updates. With
  `--set config.vars.flush_method=fsync`, a power cut right after a checkpoint can corrupt a table:
  see results/published-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0]
config:
  package: mariadb-server
  # PAUSES is the share of statements that wait for up to 100 ms, so that transactions overlap.
  env: { DATABASE: mariadb, ISOLATION: REPEATABLE READ, PAUSES: "0.2" }
  vars: { snapshots: "ON", flush_method: O_DIRECT }
  setup: mariadb-install-db --defaults-file=/etc/my.cnf --skip-name-resolve
  command: mariadbd --defaults-file=/etc/my.cnf --skip-grant-tables
  files:
    /etc/my.cnf: |
      [mysqld]
      datadir = /data/db
      socket = /tmp/my.sock
      skip_name_resolve
      innodb_buffer_pool_size = 16M
      innodb_log_file_size = 4M
      innodb_flush_method = {{ flush_method }}
      innodb_snapshot_isolation = {{ snapshots }}
  ready: ready for connections
  actions:
    flush: { run: mariadb --skip-ssl --host n0 --execute 'FLUSH TABLES' }
  client: client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
clients: { count: 8, think: 0ms..50ms, keys: 4, mix: { append_fresh: 8, transfer: 1, balances: 1 } }
swarm:
  enable_chance: 30%
  disk: { lose_unsynced: 0%..100% }
  faults:
    crash: { every: 1s..4s, lasting: 10ms..100ms, at_most: any, kill: 25% }
    actions: { flush: { every: 500ms..2s } }
run: { chaos: 4s, calm: 2s, seeds: 0..20 }
expect: { always: [well_formed, snapshot_isolation, balanced, durable, stays_up] }
