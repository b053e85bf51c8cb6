# assertions does not hold: the server on n0 logged a forbidden line: lost update.
# Shrunk from seed 14 of race.json:
#   from 0 faults, 0 requests, 1 node, 5 pauses, 13.7ms, 6 events
#   to   0 faults, 0 requests, 1 node, 1 pause, 308us, 2 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_race.yaml --seed 14
about: >-
  Reproduces a violation of the `assertions` property: the server on n0 logged a forbidden line:
  lost update.
protocol: linux
nodes:
  - name: n0
    config: { pause_only: [{ thread: 100, at: broken+0x607, after: 2us, for: 305us }] }
config: { kernel: 4, command: ./broken race, pauses: atomics, forbid: [lost], done: finished }
run: { for: 2100ms, seeds: 14..15, ending: { limit: 10s, startup: 3s, strict: true } }
expect: { always: [assertions, stays_up] }
regression:
  variations: 200
  vary: [schedule]
  unpinned: [config.pauses=true]
  first_seed: 14
  one_in: 2
