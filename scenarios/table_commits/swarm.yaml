about: >
  Swarm testing: each seed picks the number of query engines, the load, the kinds of faults and their rates.
  Transactions are serializable, and no file in the current snapshot is removed.
protocol: table_commits
nodes: [catalogue, store, A, B]
swarm:
  extends: all
  node_count: [3, 4, 5, 7]
expect:
  sometimes: [conflict, already_committed, orphan_removed]
