about: >
  Swarm testing: each seed picks the number of nodes, the load, the kinds of faults and their rates. Each transaction
  is atomic and reads from one snapshot, and no key stays locked once the faults end.
protocol: percolator
nodes: [A, B, C]
clients:
  mix: { read: 40%, append: 40%, append_locking: 20% }
swarm:
  extends: all
  node_count: [1, 2, 3, 4, 5]
expect:
  sometimes:
    - read_waited
    - read_the_past
    - found_locked
    - write_conflict
    - client_undone
    - in_doubt
    - locks_kept
    - oracle_back
