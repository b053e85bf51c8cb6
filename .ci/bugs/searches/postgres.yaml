about: >
  A primary with a synchronous standby, so that writes stop if the standby does. Run it in a copy of
  the starter `postgres`.
protocol: linux
nodes: [n0, n1]
config:
  setup: |
    {% if index == 0 %}
    initdb --pgdata pg --no-sync --no-locale --wal-segsize 1
    {% else %}
    until pg_isready --host n0; do sleep 1; done
    pg_basebackup --pgdata pg --host n0 --write-recovery-conf --checkpoint fast --no-sync
    {% endif %}
  command: >
    sh -c '[ -s pg/postmaster.pid ] || rm -f pg/postmaster.pid;
    exec postgres -D pg --config-file=/etc/postgresql.conf'
  files:
    /etc/postgresql.conf: |
      listen_addresses = '0.0.0.0'
      unix_socket_directories = ''
      hba_file = '/etc/pg_hba.conf'
      shared_buffers = 16MB
      wal_keep_size = 256MB
      synchronous_standby_names = '*'
      wal_receiver_status_interval = 1s
      wal_retrieve_retry_interval = 1s
    /etc/pg_hba.conf: |
      host all,replication all all trust
  ready: ready to accept (read.only )?connections
  client: client.py
clients: { keys: 3, mix: { read: 50%, overwrite: 50% } }
swarm: { extends: all, disk: { torn_write: ~ } }
# After a power cut, release 13 syncs a thousand files one after another.
run: { ending: { limit: 60s } }
expect: { always: [well_formed, linearizable, durable, stays_up] }
