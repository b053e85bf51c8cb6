about: >
  Transactions in PostgreSQL, while an operator vacuums the tables, rebuilds their indexes and
  verifies them with amcheck.
protocol: linux
nodes: [n0]
config:
  package: postgresql
  path: [/usr/lib/postgresql/*/bin]
  env: { DATABASE: postgres, ISOLATION: SERIALIZABLE, PAUSES: "0" }
  setup: |
    initdb --pgdata pg --no-sync --no-locale
    echo 'CREATE EXTENSION amcheck' | postgres --single -F -D pg postgres
  command: postgres -D pg --config-file=/etc/postgresql.conf
  files:
    /etc/postgresql.conf: |
      listen_addresses = '0.0.0.0'
      unix_socket_directories = ''
      hba_file = '/etc/pg_hba.conf'
      shared_buffers = 16MB
      deadlock_timeout = 20ms
    /etc/pg_hba.conf: |
      host all all all trust
  ready: ready to accept connections
  actions:
    vacuum: { run: "psql --host n0 --command 'VACUUM lists, accounts' postgres" }
    reindex:
      run: |
        psql --host n0 --set ON_ERROR_STOP=1 postgres <<END
        REINDEX SCHEMA CONCURRENTLY public;
        SELECT bt_index_check('lists_pkey', true), bt_index_check('accounts_pkey', true);
        END
  forbid: [lacks matching index tuple, invariant violated]
  pauses: true
  client: client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
clients: { count: 8, think: 0ms..50ms, keys: 4, mix: { append_fresh: 8, transfer: 1, balances: 1 } }
swarm:
  enable_chance: 100%
  faults: { actions: { vacuum: { every: 1s..3s }, reindex: { every: 200ms..600ms } } }
run: { chaos: 4s, calm: 1s, seeds: 0..20 }
expect: { always: [well_formed, assertions, serializable, balanced, durable, stays_up] }
