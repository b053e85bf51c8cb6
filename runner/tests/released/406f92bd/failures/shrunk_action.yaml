# script does not hold: c2#2 generate: expected ok, got no reply.
# Shrunk from seed 0 of action.json:
#   from 0 faults, 3 requests, 2 nodes, 1.10s, 27 events
#   to   0 faults, 3 requests, 2 nodes, 1.10s, 27 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_action.yaml --seed 0
about: 'Reproduces a violation of the `script` property: c2#2 generate: expected ok, got no reply.'
protocol: linux
nodes:
  - name: n0
    config: { client: ~ }
  - name: n1
    config: { command: ~ }
config:
  command: ./counter serve
  ready: listening
  client: ./counter
  actions: { bounce: { restart: 100ms } }
  kernel: 4
network: { latency: 1ms..5ms }
clients: { timeout: 1s }
script:
  - { at: 500ms, through: n1, do: generate }
  - { at: 700ms, through: n0, do: bounce }
  - { at: 1100ms, through: n1, do: generate, expect: ok }
run: { for: 3500ms, seeds: 0..1, ending: { limit: 10100ms, startup: 3s, strict: false } }
expect: { always: [script] }
regression:
  variations: 2
  vary: [schedule]
  unpinned: ['faults=[]', 'disk={ fsync: 5ms, lose_unsynced: 100% }']
