about: >
  Three members of etcd. With `--set config.vars.no_fsync=true`, a power cut loses acknowledged
  writes. With `--set config.env.READS=serializable`, reads can be stale.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: etcd-server (Debian) or etcd (conda-forge)
  # These are etcd's defaults, with which a short run neither takes a snapshot nor compacts.
  vars: { no_fsync: false, snapshot_count: 100000, retention: 0 }
  command: >
    etcd --name {{ name }} --data-dir /data/etcd --unsafe-no-fsync={{ no_fsync }}
    --snapshot-count {{ snapshot_count }} --auto-compaction-retention {{ retention }}
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  env: { READS: linearizable }
  ready: ready to serve client requests
  roles: { leader: became leader, follower: became follower, candidate: became candidate }
  points:
    elected: became leader
    snapshot_saved: saved snapshot
    compacted: finished scheduled compaction
  client: client.py
clients: { keys: 3, mix: { read: 50%, overwrite: 50% } }
swarm:
  extends: all
  # Servers assume that a disk writes each sector atomically.
  disk: { torn_write: ~ }
  config:
    vars:
      - { snapshot_count: 2, retention: 1s }
      - { snapshot_count: 10, retention: 3s }
run: { calm: 12s, seeds: 0..20 }
expect:
  always: [well_formed, linearizable, durable, stays_up]
  # After the last fault, the servers have this long to recover.
  eventually: { reply: 8s }
  # Random faults rarely make a leader send its snapshot, so snapshots.yaml requires that.
  sometimes: [snapshot_saved, compacted]
