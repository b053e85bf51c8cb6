about: MariaDB keeps a write through a power cut, with native asynchronous and direct I/O.
protocol: linux
nodes: [n0]
config:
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
  ready: ready for connections
  client: mariadb_client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0", at: 4s, until: 5s }]
script:
  - { at: 2s, through: n0, do: write 1 7, expect: ok }
  - { at: 7s, through: n0, do: read 1, expect: ok }
run: { for: 9s, seeds: 0..1 }
expect: { always: [well_formed, linearizable, stays_up] }
