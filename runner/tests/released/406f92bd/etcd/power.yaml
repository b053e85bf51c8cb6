about: >
  Three members of etcd take frequent snapshots, and all lose power at once.
  See results/published-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: etcd-server (Debian) or etcd (conda-forge)
  command: >
    etcd --name {{ name }} --data-dir /data/etcd --snapshot-count 5
    --heartbeat-interval 30 --election-timeout 300
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  env: { READS: linearizable }
  ready: ready to serve client requests
  client: client.py
network: { latency: 1ms..5ms }
disk: { fsync: 1ms..20ms, lose_unsynced: 50% }
clients: { count: 3, think: 0ms..100ms, timeout: 500ms, until: 15s, keys: 3, mix: { read: 20%, overwrite: 80% } }
swarm:
  enable_chance: 100%
  faults:
    crash: { every: 1s..3s, lasting: 10ms..200ms, target: all, at_most: any, mid_step: 50% }
run: { chaos: 14s, calm: 3s, seeds: 0..20 }
expect: { always: [well_formed, linearizable, durable, stays_up] }
