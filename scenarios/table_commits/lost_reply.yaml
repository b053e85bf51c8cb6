about: >
  A commit succeeds but its reply is lost, so the writer does not know the outcome. It resends the same commit, which
  the catalogue applies only once. If it made a new commit, the rows would be duplicated, and if it deleted its files,
  the table would be missing them.
protocol: table_commits
nodes: [catalogue, store, A]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 2, think: 20ms..100ms, timeout: 2s, retry: 100ms, keys: 2, mix: { append: 50%, read: 50% } }
faults:
  - drop: true
    when: { message: Committed, chance: 30%, until: 4s }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
  sometimes: [conflict]
