about: >
  A member of etcd falls behind and must receive a snapshot. The sender or the receiver can lose
  power during the transfer.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: etcd-server (Debian) or etcd (conda-forge)
  vars: { snapshot_count: 2 }
  command: >
    etcd --name {{ name }} --data-dir /data/etcd
    --snapshot-count {{ snapshot_count }} --auto-compaction-retention 1s
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  env: { READS: linearizable }
  ready: ready to serve client requests
  points:
    transferring: (start to send|sending|receiving) database snapshot
    snapshot_sent: database snapshot .* sent out successfully|sent merged snapshot
  client: client.py
network: { latency: 100us..5ms }
disk: { fsync: 1ms..10ms }
clients: { count: 4, think: 50ms..200ms, timeout: 500ms, keys: 3, mix: { read: 30%, overwrite: 70% } }
# A running member keeps 5,000 entries from before its snapshot, and etcd 3.4 has no flag for that
# number. A member that has restarted has none of them, so the other two restart while n2 is down.
faults:
  - { crash: n2, at: 2s, until: 6s }
  - { kill: "n0,n1", at: 5500ms, until: 5600ms }
  - { crash: it, when: { reached: transferring, chance: 40%, after: 0ms..50ms, times: 2 }, lasting: 100ms }
run: { for: 10s, seeds: 0..5 }
expect:
  always: [well_formed, linearizable, durable, stays_up]
  sometimes: [snapshot_sent]
