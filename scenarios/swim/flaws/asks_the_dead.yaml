# helpers_are_alive does not hold under the flaw asks_the_dead: A asked P to ping R, although it
# believed that P was dead.
# Shrunk (stopped early) from seed 10 of scenarios/swim/three_left.yaml with
# config.flaw=asks_the_dead:
#   from 3 faults, 0 requests, 20 nodes, 650ms, 55 events
#   to   1 fault, 0 requests, 18 nodes, 3 decisions, 650ms, 34 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/asks_the_dead.yaml --seed 0
about: >-
  Reproduces a known bug: dead members are asked to send indirect pings, so the target is wrongly
  declared dead too. This violates the `helpers_are_alive` property.
protocol: swim
nodes: [A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P, Q, R]
groups: { dead: 'B,C,D,E,F,G,H,I,J,K,L,M,N,O,P,Q,R' }
config: { flaw: asks_the_dead, suspicion: 200ms }
network: { latency: 1ms }
faults:
  - crash: dead
    at: 0s
schedule:
  - choice: A#1
    is: 13
  - choice: A#2
    is: 16
  - choice: A#9
    is: 14
run: { for: 660ms, seeds: 0..1 }
expect: { violated: [helpers_are_alive] }
