protocol: kademlia
nodes: 8
config: { k: 3 }
network: { latency: 1ms..5ms }
script:
  - { at: 2s, through: B, do: store 7, expect: stored 7 }
  - { at: 3s, through: G, do: find 7, expect: 7 }
  - { at: 4s, through: G, do: find 8, expect: nothing }
run: { for: 5s, seeds: 20 }
expect: { always: all }
