about: >
  Transactions through all three nodes of a MariaDB Galera cluster, without faults. To test single
  reads and writes instead, add `--set 'clients.mix={ read: 1, overwrite: 1 }'` and
  `--set 'expect.always=[linearizable]'`. See results/published-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: mariadb-server galera-4 rsync iproute2 python3-pymysql
  env: { DATABASE: mariadb, ISOLATION: REPEATABLE READ, PAUSES: "0" }
  vars: { sync_wait: 0, flush_log: 1 }
  # As after any shutdown of the whole cluster, an operator starts one node with --wsrep-new-cluster.
  setup: |
    {% if index == 0 %}
    mariadb-install-db --defaults-file=/etc/my.cnf --skip-name-resolve
    echo --wsrep-new-cluster >/dev/shm/options
    {% else %}
    mkdir db
    sleep {{ 5 * index }}
    {% endif %}
  prepare: |
    if grep -q "safe_to_bootstrap: 1" db/grastate.dat; then echo --wsrep-new-cluster >/dev/shm/options; fi
  command: sh /etc/start.sh
  files:
    /etc/start.sh: |
      options=$(cat /dev/shm/options 2>/dev/null)
      rm -f /dev/shm/options
      /usr/sbin/mariadbd --defaults-file=/etc/my.cnf --skip-grant-tables $options &
      # Galera marks the last node to leave as safe to bootstrap, so the nodes stop one after another.
      trap 'sleep {{ 2 * index }}; kill $!; wait' TERM
      wait $!
    /etc/my.cnf: |
      [mysqld]
      datadir = /data/db
      socket = /tmp/my.sock
      skip_name_resolve
      innodb_buffer_pool_size = 16M
      innodb_log_file_size = 4M
      innodb_temp_data_file_path = ibtmp1:4M:autoextend
      innodb_snapshot_isolation = ON
      innodb_flush_log_at_trx_commit = {{ flush_log }}
      binlog_format = ROW
      wsrep_on = ON
      wsrep_provider = /usr/lib/galera/libgalera_smm.so
      wsrep_provider_options = gcache.size=1M
      wsrep_cluster_address = gcomm://n0,n1,n2
      wsrep_node_address = {{ address }}
      wsrep_sync_wait = {{ sync_wait }}
  ready: Synchronized with group, ready for connections
  client: client.py
  pauses: true
network: { latency: 100us..1ms }
disk: { fsync: 1ms..5ms }
clients: { count: 8, think: 0ms..50ms, keys: 4, mix: { append_fresh: 8, transfer: 1, balances: 1 } }
run: { for: 8s, seeds: 0..20 }
expect: { always: [well_formed, snapshot_isolation, balanced, durable, stays_up] }
