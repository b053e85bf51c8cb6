about: >
  The reply to a commit is lost, and the client retries at a different query engine. That engine learns from the
  catalogue that the request is already committed, and does not execute it again.
protocol: table_commits
nodes: [catalogue, store, A, B]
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
  sometimes: [conflict, already_committed]
