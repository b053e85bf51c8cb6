# assertions does not hold: parallel_driver_take on tester failed: it exited with code 1.
# Shrunk from seed 0 of project.json:
#   from 6 faults, 0 requests, 2 nodes, 7 test commands, 6.78s, 136 events
#   to   1 fault, 0 requests, 2 nodes, 2 test commands, 6.68s, 83 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_project.yaml --seed 0
about: >-
  Reproduces a violation of the `assertions` property: parallel_driver_take on tester failed: it
  exited with code 1.
protocol: linux
nodes:
  - name: db
    config: { service: db }
  - name: tester
    config: { service: tester, assumed_driver: true }
    no_random_faults: true
config:
  compose: compose.yaml
  tests: { parallel_driver_take: { on: tester, run: /broken take } }
  optional_assertions: [.*]
  kernel: 2
  test_schedule:
    - at: 570500us
      run: parallel_driver_take on tester
    - at: 6661ms
      run: parallel_driver_take on tester
network: { latency: 1ms..10ms }
faults:
  - crash: db
    at: 6023ms
    until: 6034ms
run: { for: 14s, seeds: 0..1, ending: { limit: 66s, startup: 1s, strict: true } }
expect: { always: [assertions, stays_up] }
regression:
  variations: 2
  vary: [schedule]
  unpinned: [config.pauses=true]
  assertion: parallel_driver_take on tester exits with 0
