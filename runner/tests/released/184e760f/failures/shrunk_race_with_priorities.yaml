# assertions does not hold: the server on n0 logged a forbidden line: lost update.
# Shrunk from seed 2 of race_with_priorities.json:
#   from 0 faults, 0 requests, 1 node, 8 pauses, 21.8ms, 7 events
#   to   0 faults, 0 requests, 1 node, 1 pause, 1.17ms, 2 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_race_with_priorities.yaml --seed 2
about: >-
  Reproduces a violation of the `assertions` property: the server on n0 logged a forbidden line:
  lost update.
protocol: linux
nodes:
  - name: n0
    config: { pause_only: [{ thread: 101, at: broken+0x607, after: 2us, for: 1167us }] }
config: { kernel: 3, command: ./broken race, pauses: atomics, forbid: [lost], done: finished }
run: { for: 2100ms, seeds: 2..3, ending: { limit: 10s, startup: 3s, strict: true } }
expect: { always: [assertions, stays_up] }
regression:
  variations: 200
  vary: [schedule]
  unpinned: [config.pauses=true]
  first_seed: 2
  one_in: 3
