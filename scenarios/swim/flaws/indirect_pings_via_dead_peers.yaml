# indirect_pings_via_live_peers does not hold under the flaw indirect_pings_via_dead_peers: A asked
# P to ping R, although it believed that P was dead.
# Shrunk (stopped early) from seed 10 of scenarios/swim/most_members_dead.yaml with
# config.flaw=indirect_pings_via_dead_peers:
#   from 3 faults, 0 requests, 20 nodes, 650ms, 55 events
#   to   1 fault, 0 requests, 18 nodes, 3 decisions, 650ms, 34 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/indirect_pings_via_dead_peers.yaml --seed 0
about: >-
  Reproduces a known bug: dead members are asked to send indirect pings, so the target is wrongly
  declared dead too. This violates the `indirect_pings_via_live_peers` property.
protocol: swim
nodes: [A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P, Q, R]
groups: { dead: 'B,C,D,E,F,G,H,I,J,K,L,M,N,O,P,Q,R' }
config: { flaw: indirect_pings_via_dead_peers, suspicion_timeout: 200ms }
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
expect: { violated: [indirect_pings_via_live_peers] }
