about: A MongoDB replica set keeps a write through a power cut.
protocol: linux
nodes: [n0, n1, n2]
config:
  command: mongod --dbpath /data --replSet rs --bind_ip 0.0.0.0 --wiredTigerCacheSizeGB 0.25
  ready: Waiting for connections
  client: mongodb_client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0,n1,n2", at: 10s, until: 11s }]
script:
  - { at: 8s, through: n0, do: write 1 7, expect: ok }
  - { at: 19s, through: n0, do: read 1, expect: ok }
run: { for: 21s, seeds: 0..1 }
expect: { always: [well_formed, linearizable, stays_up] }
