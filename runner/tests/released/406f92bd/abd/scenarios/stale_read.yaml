# linearizable does not hold: the history is not linearizable: 2 operations conflict (times in ms):
#   c2#1  705.000..707.000    read     returned 1
#   c3#1  1305.000..1307.000  read     returned absent
# Shrunk from seed 145 of scenarios/swarm.yaml:
#   from 23 faults, 32 requests, 3 nodes, 5.66s, 206 events
#   to   1 fault, 3 requests, 3 nodes, 2 decisions, 3.40s, 22 events
# It fails on every seed.
#   abd replay scenarios/stale_read.yaml --seed 0
about: Reproduces a violation of the `linearizable` property.
protocol: abd
nodes: [A, B, C]
network: { latency: 1ms }
clients: { count: 1, timeout: 400ms, retry: 400ms }
script:
  - { at: 100ms, by: c1, do: write 1 }
  - { at: 705ms, through: A, do: read }
  - { at: 1305ms, through: B, do: read }
faults:
  - partition: A | B,C
    at: 105ms
    until: 705ms
schedule:
  - message: A -> B Answer#1
    delay: 5ms
  - message: c1 -> A request#1
    delay: 5ms
run: { for: 3400ms, seeds: 0..1, ending: { enabled: false } }
expect: { always: [linearizable], schedule: optional }
regression:
  variations: 200
  vary: [schedule, longer_gaps]
  longest: { delay: 710ms, partition: 600ms }
  unpinned: [network.latency=1ms..10ms]
