about: Drawn kills and clock jumps, together with written faults and a node that is exempt from random faults.
protocol: raft
nodes: [A, B, C, D, { name: E, no_random_faults: true }]
clients: { count: 2, think: 50ms..200ms, mix: { put: 1, get: 1 } }
faults:
  - { crash: E, at: 1s, until: 1200ms }
  - { kill: A, at: 2s, until: 2100ms }
swarm:
  enable_chance: 80%
  faults:
    crash: { every: 200ms..1s, lasting: 10ms..500ms, at_most: any, kill: 50% }
    pause: { every: 500ms..2s, lasting: 10ms..500ms, at_most: minority }
    partition: { every: 500ms..2s, lasting: 10ms..500ms, shape: [halves, one_way] }
    clock_jump: { every: 200ms..1s, lasting: 100ms..1s, by: 1ms..2s }
run: { chaos: 4s, calm: 3s }
expect: { always: all }
