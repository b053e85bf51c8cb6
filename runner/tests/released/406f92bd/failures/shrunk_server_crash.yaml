# unique_ids does not hold: duplicate: c1#1 and c1#3 both returned "00001":
#   c1#1 generate: "00001"
#   c1#3 generate: "00001"
# Shrunk from seed 0 of server_crash.json:
#   from 1 fault, 11 requests, 2 nodes, 2.00s, 98 events
#   to   1 fault, 3 requests, 2 nodes, 4.00s, 36 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_server_crash.yaml --seed 0
about: Reproduces a violation of the `unique_ids` property.
protocol: linux
nodes:
  - name: n0
    config: { client: ~ }
  - name: n1
    config: { command: ~ }
config: { kernel: 4, command: ./counter serve lazily, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
clients: { count: 1, mix: { generate: 1 } }
script:
  - { at: 149ms, by: c1, do: generate }
  - { at: 1461ms, by: c1, do: generate }
  - { at: 1933ms, by: c1, do: generate }
faults:
  - crash: n0
    at: 1s
    until: 1100ms
run: { for: 4s, seeds: 0..1, ending: { limit: 8s, startup: 3s, strict: false } }
expect: { always: [unique_ids] }
regression: { variations: 2 }
