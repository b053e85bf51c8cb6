# script does not hold: c1#2 generate: expected ok, got no reply.
# Shrunk from seed 0 of break_connections_silently.json:
#   from 1 fault, 2 requests, 2 nodes, 1.50s, 25 events
#   to   1 fault, 2 requests, 2 nodes, 1.50s, 25 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_break_connections_silently.yaml --seed 0
about: 'Reproduces a violation of the `script` property: c1#2 generate: expected ok, got no reply.'
protocol: linux
nodes:
  - name: n0
    config: { client: ~ }
  - name: n1
    config: { command: ~ }
config: { kernel: 4, command: ./counter serve, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
clients: { timeout: 1s }
script:
  - { at: 500ms, through: n1, do: generate }
  - { at: 1100ms, through: n1, do: generate, expect: ok }
faults:
  - break_connections: n1
    at: 1s
    silently: true
run: { for: 4s, seeds: 0..1, ending: { limit: 8s, startup: 3s, strict: false } }
expect: { always: [script] }
regression:
  variations: 2
  vary: [schedule]
  unpinned: ['disk={ fsync: 5ms, lose_unsynced: 100% }']
