# assertions does not hold: the server on n0 logged a forbidden line: lost update.
# Shrunk from seed 29 of race.json:
#   from 0 faults, 0 requests, 1 node, 2 pauses, 3.24ms, 3 events
#   to   0 faults, 0 requests, 1 node, 1 pause, 3.14ms, 2 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk_race.yaml --seed 29
about: >-
  Reproduces a violation of the `assertions` property: the server on n0 logged a forbidden line:
  lost update.
protocol: linux
nodes:
  - name: n0
    config: { pause_only: [{ thread: 100, at: broken+0x607, after: 1us, for: 3145us }] }
config: { kernel: 2, command: ./broken race, pauses: atomics, forbid: [lost], done: finished }
run: { for: 2100ms, seeds: 29..30, ending: { limit: 10s, startup: 3s, strict: true } }
expect: { always: [assertions, stays_up] }
regression: { variations: 200 }
