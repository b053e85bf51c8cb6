about: >
  Swarm test: each seed picks the number of workers, the load, and the kinds and rates of faults. Transactions
  stay serializable, and once the faults stop, no key remains locked.
protocol: lock_manager
nodes: [L, S, A, B, C]
swarm:
  extends: all
  node_count: [3, 4, 5, 6]
expect:
  sometimes: [lock_waited, circle, lease_over, fenced, done_before, manager_back, store_back]
