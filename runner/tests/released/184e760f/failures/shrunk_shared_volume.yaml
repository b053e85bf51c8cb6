# assertions does not hold: finally_take on west failed: it exited with code 1.
# Shrunk from seed 4 of shared_volume.json:
#   from 10 faults, 0 requests, 3 nodes, 2 test commands, 7.32s, 124 events
#   to   1 fault, 0 requests, 3 nodes, 2 test commands, 4.00s, 67 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_shared_volume.yaml --seed 4
about: >-
  Reproduces a violation of the `assertions` property: finally_take on west failed: it exited with
  code 1.
protocol: linux
nodes:
  - name: db
    config: { service: db }
  - name: east
    config: { service: east, assumed_driver: true }
    no_random_faults: true
  - name: west
    config: { service: west, assumed_driver: true }
    no_random_faults: true
config:
  compose: compose.yaml
  tests:
    first_take: { on: east, run: /broken take }
    finally_take: { on: west, run: /broken take }
  optional_assertions: [.*]
  kernel: 3
  test_schedule:
    - run: first_take on east
    - run: finally_take on west
network: { latency: 1ms..10ms }
faults:
  - crash: db
    at: 1540ms
    until: 1729ms
run: { for: 4s, seeds: 4..5, ending: { limit: 66s, startup: 1s, strict: true } }
expect: { always: [assertions, stays_up] }
regression:
  variations: 2
  vary: [schedule]
  unpinned: [config.pauses=true]
  assertion: finally_take on west exits with 0
