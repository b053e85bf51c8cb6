about: 'The row "n0, power cut" of `faults: each`.'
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
  until: 8762ms
faults:
  - crash: n0
    at: 761.369ms
    until: 1761.369ms
run: { for: 9262ms, seeds: 1, ending: { limit: 8s, served_by: {}, startup: 3s, strict: true } }
resume: seeded
expect: { always: [unique_ids, stays_up] }
