# still_works does not hold: a request failed 5 times in 19362ms under a light load: c3#1 `generate`
# got no result.
# Shrunk from seed 0 of server_ending.json:
#   from 1 fault, 5 requests, 1 node, 2.00s, 25 events
#   to   1 fault, 1 request, 1 node, 3.50s, 13 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_server_ending.yaml --seed 0
about: >-
  Reproduces a violation of the `still_works` property: a request failed 5 times in 19362ms under a
  light load: c3#1 `generate` got no result.
protocol: linux
nodes: [n0]
config: { kernel: 2, command: ./broken stall, ready: listening, client: ./client }
network: { latency: 1ms..5ms }
clients: { count: 1, mix: { generate: 1 } }
script:
  - { at: 149ms, by: c1, do: generate }
faults:
  - kill: n0
    at: 1s
    until: 1100ms
run: { for: 3500ms, seeds: 0..1, ending: { limit: 8s, startup: 3s, strict: true } }
expect: { always: [still_works, stays_up] }
regression: { variations: 2 }
