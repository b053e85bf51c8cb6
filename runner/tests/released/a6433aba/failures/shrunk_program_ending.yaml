# still_works does not hold: n0 has not logged and flushed its `done` line since it last started (if
# it only needs more time, make the run longer or raise `run.ending.limit`).
# Shrunk from seed 0 of program_ending.json:
#   from 0 faults, 0 requests, 1 node, 2.00s, 2 events
#   to   0 faults, 0 requests, 1 node, 4.00s, 4 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_program_ending.yaml --seed 0
about: >-
  Reproduces a violation of the `still_works` property: n0 has not logged and flushed its `done`
  line since it last started (if it only needs more time, make the run longer or raise
  `run.ending.limit`).
protocol: linux
nodes: [n0]
config: { kernel: 2, command: ./broken poll, done: finished }
run: { for: 4s, seeds: 0..1, ending: { limit: 10s, startup: 3s, strict: true } }
expect: { always: [still_works, stays_up] }
regression: { variations: 200 }
