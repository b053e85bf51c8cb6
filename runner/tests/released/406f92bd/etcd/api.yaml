about: >
  etcd's guarantees about revisions, watches and leases, under compaction and crashes. The client has
  its own machine, so it remembers what it has seen. etcd 3.4.23 and 3.5.16 fail this test.
protocol: linux
nodes:
  - { name: n0, no_random_faults: true, config: { command: ~, client: api_client.py } }
  - n1
config:
  package: etcd-server (Debian) or etcd (conda-forge)
  # Short timers and small batches make a short run go through what a long one would.
  command: >
    etcd --name {{ name }} --data-dir /data/etcd
    --heartbeat-interval 50 --election-timeout 250 --experimental-compaction-batch-limit 1
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes[1:] %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  ready: ready to serve client requests
  operations: [put, delete, compact, watch, progress, put_after_read, renew]
  points: { compacting: "store.index: compact|compact tree index" }
network: { latency: 100us..1ms }
disk: { fsync: 1ms..10ms }
clients:
  count: 2
  think: 10ms..100ms
  keys: 2
  mix: { put: 3, delete: 3, compact: 2, watch: 2, progress: 1, put_after_read: 1, renew: 1 }
faults:
  - { crash: it, when: { reached: compacting, chance: 30%, after: 0ms..100ms }, lasting: 10ms }
swarm:
  enable_chance: 70%
  faults:
    crash: { every: 500ms..2s, lasting: 10ms..100ms, at_most: any, kill: 25% }
    disk_slow: { every: 1s..3s, lasting: 500ms..3s, at_most: any, fsync: 10ms..100ms }
run: { chaos: 6s, calm: 2s, seeds: 0..20 }
expect: { always: [assertions, stays_up] }
