about: >
  A PostgreSQL primary, and a standby that is never promoted. With
  `--set config.vars.synchronous_commit=off`, a power cut loses committed transactions.
protocol: linux
nodes: [n0, n1]
config:
  package: postgresql
  path: [/usr/lib/postgresql/*/bin]
  vars: { synchronous_commit: "on" }
  setup: |
    {% if index == 0 %}
    initdb --pgdata pg --no-sync --no-locale --wal-segsize 1
    {% else %}
    until pg_isready --host n0; do sleep 1; done
    pg_basebackup --pgdata pg --host n0 --write-recovery-conf --checkpoint fast --no-sync
    {% endif %}
  # A power cut during the start can leave an empty lock file, which PostgreSQL does not remove.
  command: >
    sh -c '[ -s pg/postmaster.pid ] || rm -f pg/postmaster.pid;
    exec postgres -D pg --config-file=/etc/postgresql.conf'
  files:
    /etc/postgresql.conf: |
      listen_addresses = '0.0.0.0'
      unix_socket_directories = ''
      hba_file = '/etc/pg_hba.conf'
      shared_buffers = 16MB
      wal_keep_size = 64MB
      synchronous_commit = {{ synchronous_commit }}
      # By default, recovery syncs a thousand files one after another.
      recovery_init_sync_method = syncfs
    /etc/pg_hba.conf: |
      host all,replication all all trust
  ready: ready to accept (read.only )?connections
  roles: { leader: ready to accept connections, follower: entering standby mode }
  points: { recovered: redo done, snapshot: checkpoint complete }
  client: client.py
clients: { keys: 3, mix: { read: 50%, overwrite: 50% } }
swarm:
  extends: all
  # Servers assume that a disk writes each sector atomically.
  disk: { torn_write: ~ }
run: { calm: 9s, seeds: 0..20 }
expect:
  always: [well_formed, linearizable, durable, stays_up]
  # After the last fault, the servers have this long to recover.
  eventually: { reply: 5s }
