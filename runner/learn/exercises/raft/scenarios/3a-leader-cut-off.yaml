about: >-
  A leader is cut off together with its clients, and accepts requests that it cannot
  commit. The other nodes carry on. Which of its entries survive, and which of its
  clients get a reply?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { count: 3, think: 50ms..300ms, keys: 1, timeout: 300ms, from: 1s, until: 2500ms, mix: { read: 1, overwrite: 1 } }
script:
  - { at: 4600ms, through: n0, do: write 1 1, expect: ok }
  - { at: 4900ms, through: n0, do: read 0 }
faults:
  - { partition: leader | rest, at: 1300ms, until: 2600ms }
run: { for: 8s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
  eventually: { stable_leader: 2s, converged: 3s }
