about: Three members of etcd 3.5 keep a write through a power cut.
protocol: linux
nodes: [n0, n1, n2]
config:
  path: [root/usr/bin]
  command: >
    etcd --name {{ name }} --data-dir /data/etcd
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
  env: { READS: linearizable }
  ready: ready to serve client requests
  client: etcd_client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0,n1,n2", at: 7s, until: 8s }]
script:
  - { at: 5s, through: n0, do: write 1 7, expect: ok }
  - { at: 13s, through: n0, do: read 1, expect: ok }
run: { for: 15s, seeds: 0..1 }
expect: { always: [well_formed, linearizable, stays_up] }
