about: >
  With three servers and three replicas, every server has every key, whatever its weight. The servers have
  weights 1, 2 and 0.5, with 150 virtual nodes per unit of weight, and 10,000 keys are hashed with MD5. A fourth
  server takes over 8,022 of the 30,000 copies.
protocol: consistent_hashing
nodes: [Ring]
config: { virtual_nodes: 150, replicas: 3, keys: 10_000 }
network: { latency: 1ms }
script:
  - { at: 10ms, through: Ring, do: add server1, expect: ok }
  - { at: 20ms, through: Ring, do: add server2 weight 2, expect: ok }
  - { at: 30ms, through: Ring, do: add server3 weight 0.5, expect: ok }
  - { at: 40ms, through: Ring, do: add server3, expect: value exists }
  - { at: 50ms, through: Ring, do: distribution, expect: "value server1 has 10000, server2 has 10000, server3 has 10000" }
  - { at: 60ms, through: Ring, do: "replicas user:12345", expect: "value on server2, server3, server1" }
  - { at: 70ms, through: Ring, do: add server4, expect: value affects 8022 keys }
  - { at: 80ms, through: Ring, do: distribution, expect: "value server1 has 7886, server2 has 9564, server3 has 4528, server4 has 8022" }
  - { at: 90ms, through: Ring, do: remove server3, expect: value affects 4528 keys }
  - { at: 100ms, through: Ring, do: remove server3, expect: value unknown }
  # This leaves fewer servers than replicas.
  - { at: 110ms, through: Ring, do: remove server4, expect: value affects 10000 keys }
  - { at: 120ms, through: Ring, do: "replicas user:12345", expect: "value on server2, server1" }
run: { for: 200ms, seeds: 0..1 }
expect: { always: all }
