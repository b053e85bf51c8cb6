protocol: consistent_hashing
nodes: [A]
config: { keys: 100 }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: add server1, expect: ok }
  - { at: 2s, through: A, do: add server1, expect: exists }
  - { at: 3s, through: A, do: replicas user:12345, expect: on server1 }
run: { for: 5s, seeds: 20 }
expect: { always: all }
