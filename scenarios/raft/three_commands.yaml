about: >
  Three nodes elect a leader and replicate three commands. Two seconds into the run, a client sets two keys and
  deletes the first of them. At the end, all three logs are identical.
protocol: raft
nodes: [node1, node2, node3]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
script:
  - { at: 2000ms, through: node1, do: put x 1, expect: ok }
  - { at: 2100ms, through: node1, do: put y 2, expect: ok }
  - { at: 2200ms, through: node1, do: delete x, expect: ok }
  - { at: 3s, through: node2, do: get x, expect: value absent }
  - { at: 3s, through: node3, do: get y, expect: value 2 }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 200ms, stable_leader: 2s, same_log: 3500ms }
