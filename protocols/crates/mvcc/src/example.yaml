protocol: mvcc
nodes: [A, B]
clients: { count: 2 }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, by: c1, do: put balance 150, expect: done }
  - { at: 1s, by: c2, do: put balance 200, expect: done }
  - { at: 2s, by: c1, do: commit, expect: committed }
  - { at: 3s, by: c2, do: commit, expect: conflict }
  - { at: 4s, by: c2, do: get balance, expect: 150 }
run: { for: 5s, seeds: 20 }
expect: { always: all }
