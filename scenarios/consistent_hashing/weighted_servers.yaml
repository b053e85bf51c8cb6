about: >
  Servers receive keys in proportion to their weights. With one replica, servers with weights 1, 2 and 0.5 get
  2,792, 5,865 and 1,343 of 10,000 keys, close to their ideal shares of 2/7, 4/7 and 1/7. A fourth server takes
  over 2,328 keys, and no other key moves.
protocol: consistent_hashing
nodes: [Ring]
config: { virtual_nodes: 150, replicas: 1, keys: 10_000 }
network: { latency: 1ms }
script:
  - { at: 10ms, through: Ring, do: add server1, expect: ok }
  - { at: 20ms, through: Ring, do: add server2 weight 2, expect: ok }
  - { at: 30ms, through: Ring, do: add server3 weight 0.5, expect: ok }
  - { at: 40ms, through: Ring, do: distribution, expect: "value server1 has 2792, server2 has 5865, server3 has 1343" }
  - { at: 50ms, through: Ring, do: add server4, expect: value affects 2328 keys }
  - { at: 60ms, through: Ring, do: distribution, expect: "value server1 has 2149, server2 has 4511, server3 has 1012, server4 has 2328" }
run: { for: 100ms, seeds: 0..1 }
expect: { always: all }
