about: Two processes race for shared memory, with pauses and priorities.
protocol: linux
nodes: [n0]
config: { command: ./broken race, pauses: true, forbid: [lost], done: finished }
run: { for: 2s, seeds: 0..20 }
expect: { always: [assertions, stays_up] }
