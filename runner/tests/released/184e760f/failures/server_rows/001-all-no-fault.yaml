about: 'The row of `faults: each` that has no fault.'
protocol: linux
nodes: [n0]
config: { command: ./broken serve, ready: listening, client: ./client, control_runs: none }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 1
  think: 100ms..200ms
  timeout: 500ms
  mix: { generate: 1 }
  retry: 200ms
  until: 8661ms
run: { for: 9161ms, seeds: 1, ending: { limit: 8s, served_by: {}, startup: 3s, strict: true } }
resume: seeded
expect: { always: [unique_ids, stays_up] }
