about: >
  Transactions on lists and bank accounts in PostgreSQL; mariadb.yaml has the same for MariaDB. With
  `--set 'config.env.ISOLATION=READ COMMITTED'`, they are not serializable, and money is lost. With
  `--set config.vars.synchronous_commit=off`, a power cut loses committed transactions.
protocol: linux
nodes: [n0]
config:
  package: postgresql
  path: [/usr/lib/postgresql/*/bin]
  # PAUSES is the share of statements that wait for up to 100 ms, so that transactions overlap.
  env: { DATABASE: postgres, ISOLATION: SERIALIZABLE, PAUSES: "0.2" }
  vars: { synchronous_commit: "on" }
  # Recovery syncs each file, so leave out those of the two template databases.
  setup: |
    initdb --pgdata pg --no-sync --no-locale
    postgres --single -F -D pg postgres <<END
    UPDATE pg_database SET datistemplate = false
    DROP DATABASE template0
    DROP DATABASE template1
    END
  command: postgres -D pg --config-file=/etc/postgresql.conf
  files:
    /etc/postgresql.conf: |
      listen_addresses = '0.0.0.0'
      unix_socket_directories = ''
      hba_file = '/etc/pg_hba.conf'
      shared_buffers = 16MB
      deadlock_timeout = 20ms
      log_min_messages = log
      synchronous_commit = {{ synchronous_commit }}
    /etc/pg_hba.conf: |
      host all all all trust
  ready: ready to accept connections
  actions:
    checkpoint: { run: psql --host n0 --command CHECKPOINT postgres }
  client: client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
clients: { count: 8, think: 0ms..50ms, keys: 4, mix: { append_fresh: 8, transfer: 1, balances: 1 } }
swarm:
  enable_chance: 30%
  disk: { lose_unsynced: 0%..100% }
  faults:
    crash: { every: 1s..4s, lasting: 10ms..100ms, at_most: any, kill: 25% }
    actions: { checkpoint: { every: 500ms..2s } }
run: { chaos: 4s, calm: 2s, seeds: 0..20 }
expect: { always: [well_formed, serializable, balanced, durable, stays_up] }
