about: >-
  Messages are reordered. May a delayed AppendEntries remove the entries that follow it,
  and which entries does a delayed reply refer to?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { count: 3, think: 1ms..50ms, keys: 1, timeout: 300ms, from: 1200ms, until: 2s, mix: { read: 1, overwrite: 1 } }
script:
  - { at: 4200ms, through: n0, do: read 0 }
faults:
  - { link: "n0 -> n1,n2", latency: 1ms..15ms, reorder: 40%, at: 1200ms, until: 2100ms }
  - { link: "n1 -> n0,n2", latency: 1ms..15ms, reorder: 40%, at: 1200ms, until: 2100ms }
  - { link: "n2 -> n0,n1", latency: 1ms..15ms, reorder: 40%, at: 1200ms, until: 2100ms }
run: { for: 7300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
  eventually: { stable_leader: 2s, converged: 3s }
