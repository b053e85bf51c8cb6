about: Written and drawn actions with each kind of target, among crashes, kills and clock jumps. It is never run.
protocol: linux
nodes: [n0, n1, n2, { name: n3, no_random_faults: true }]
config:
  command: sh -c 'echo up; sleep 99'
  ready: up
  forbid: [panic]
  actions:
    note: { run: echo note }
    bounce: { restart: 100ms..1s }
    freeze: { pause: 100ms..2s }
    flip: { damage: "*" }
script: [{ at: 3s, through: n0, do: bounce }]
swarm:
  enable_chance: 70%
  faults:
    crash: { every: 1s..4s, lasting: 10ms..1s, at_most: minority, kill: 25% }
    clock_jump: { every: 1s..4s, lasting: 100ms..1s, by: 1ms..2s }
    actions:
      note: { every: 1s..3s }
      bounce: { every: 2s..4s, target: rolling }
      freeze: { every: 3s..6s }
      flip: { every: 4s..20s, target: one }
run: { chaos: 12s, calm: 6s }
expect: { always: [stays_up] }
