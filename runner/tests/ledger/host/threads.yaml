about: Threads of glibc race for a counter, with pauses.
protocol: linux
nodes: [n0]
config: { command: ./locks, pauses: true, forbid: [lost], done: finished }
run: { for: 2s, seeds: 0..10 }
expect: { always: [assertions, stays_up] }
