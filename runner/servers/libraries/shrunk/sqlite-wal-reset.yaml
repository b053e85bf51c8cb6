# assertions does not hold: the server on n0 logged a forbidden line: lost rows: -1 of 150 are
# intact.
# Shrunk from seed 6 with Debian 12's SQLite 3.40.1:
#   from 0 faults, 0 requests, 1 node, 304 pauses, 3.12s, 1,023 events
#   to   0 faults, 0 requests, 1 node, 1 pause, 2.79s, 821 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk/sqlite-wal-reset.yaml --seed 6
about: >-
  Reproduces a violation of the `assertions` property: the server on n0 logged a forbidden line:
  lost rows: -1 of 150 are intact.
protocol: linux
nodes:
  - name: n0
    config:
      pause_only:
        - thread: 101
          at: libsqlite3.so.0.8.6+0x1023f2
          after: 2662169us
          for: 3047us
config: { command: ./wal-reset, ready: up, forbid: [lost rows], pauses: atomics }
run: { for: 30s, seeds: 6..7, ending: { enabled: false } }
expect: { always: [assertions] }
regression: { variations: 200 }
