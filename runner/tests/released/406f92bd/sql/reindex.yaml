about: >
  pgbench updates a table in PostgreSQL, while another session keeps rebuilding its index and
  verifying it with amcheck. See results/published-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0]
config:
  package: postgresql
  path: [/usr/lib/postgresql/*/bin]
  env: { PGHOST: /tmp, PGDATABASE: postgres }
  setup: |
    initdb --pgdata pg --no-sync --no-locale
    postgres --single -F -D pg postgres </etc/schema.sql
  command: sh -e /etc/test.sh
  files:
    /etc/postgresql.conf: |
      listen_addresses = ''
      unix_socket_directories = '/tmp'
      hba_file = '/data/pg/pg_hba.conf'
      shared_buffers = 16MB
      synchronous_commit = off
    /etc/schema.sql: |
      CREATE EXTENSION amcheck
      CREATE TABLE t (id int PRIMARY KEY, count int, filler char(500))
      INSERT INTO t SELECT generate_series(0, 99), 0, ''
    /etc/update.sql: |
      \set first 10 * :client_id + 20 * random(0, 4)
      UPDATE t SET count = count + 1 WHERE id BETWEEN :first AND :first + 9;
      \sleep 2 ms
    /etc/reindex.sql: |
      REINDEX TABLE CONCURRENTLY t;
      SELECT bt_index_check('t_pkey', true);
    /etc/test.sh: |
      postgres -D pg --config-file=/etc/postgresql.conf &
      until pg_isready --quiet; do sleep 0.1; done
      pgbench --no-vacuum --time 2 --client 2 --protocol prepared --file /etc/update.sql &
      pgbench --no-vacuum --time 2 --file /etc/reindex.sql
      wait $!
      kill -INT "$(head -n 1 pg/postmaster.pid)"
      wait
      echo the test has finished
  forbid: [lacks matching index tuple, invariant violated]
  done: the test has finished
  pauses: atomics
disk: { fsync: 1ms }
run: { for: 5s, seeds: 0..20 }
expect: { always: [assertions, stays_up] }
