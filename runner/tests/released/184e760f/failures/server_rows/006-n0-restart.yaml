about: 'The row "n0, restart" of `faults: each`.'
protocol: linux
nodes: [n0]
config:
  command: ./broken serve
  ready: listening
  client: ./client
  control_runs: none
  actions: { graceful_restart: { restart: 1s, grace: 10s } }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 1
  think: 100ms..200ms
  timeout: 500ms
  mix: { generate: 1 }
  retry: 200ms
  until: 18762ms
script:
  - { at: 761.369ms, through: n0, do: graceful_restart }
run: { for: 19262ms, seeds: 1, ending: { limit: 8s, served_by: {}, startup: 3s, strict: true } }
resume: seeded
expect: { always: [unique_ids, stays_up] }
