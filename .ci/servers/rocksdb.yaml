about: A program that embeds RocksDB keeps a write through a power cut.
protocol: linux
nodes: [n0]
config: { command: sleep infinity, client: rocksdb_client.py }
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0", at: 3s, until: 4s }]
script:
  - { at: 1s, through: n0, do: write 1 7, expect: ok }
  - { at: 5s, through: n0, do: read 1, expect: ok }
run: { for: 7s, seeds: 0..1 }
expect: { always: [well_formed, linearizable, stays_up] }
