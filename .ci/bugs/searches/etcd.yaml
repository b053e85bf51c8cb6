about: >
  The two written faults of snapshots.yaml, after which a member needs a snapshot, and a swarm.
  Run it in a copy of the starter `etcd`.
protocol: linux
nodes: [n0, n1, n2]
config:
  command: >
    etcd --name {{ name }} --data-dir /data/etcd --snapshot-count 2 --auto-compaction-retention 1s
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  env: { READS: linearizable }
  ready: ready to serve client requests
  client: client.py
clients: { keys: 3, mix: { read: 30%, overwrite: 70% } }
faults:
  - { crash: n2, at: 2s, until: 6s }
  - { kill: "n0,n1", at: 5500ms, until: 5600ms }
swarm: { extends: all, disk: { torn_write: ~ } }
expect: { always: [well_formed, linearizable, durable, stays_up] }
