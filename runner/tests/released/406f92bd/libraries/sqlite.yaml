about: >
  Two processes share an SQLite database, and their threads pause between system calls. First run
  `cc wal-reset.c -lsqlite3 -o wal-reset`. SQLite before 3.51.3 fails this test.
protocol: linux
nodes: [n0]
config: { command: ./wal-reset, ready: up, forbid: [lost rows], pauses: true }
run: { for: 30s, seeds: 0..200 }
expect: { always: [assertions, stays_up] }
