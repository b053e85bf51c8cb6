# agreement does not hold under the flaw oldest_certificate_wins: at sequence number 1, A executed
# batch 6f33, but D executed batch 2179.
# Shrunk from seed 0 of scenarios/pbft/conflicting_certificates.yaml with
# config.flaw=oldest_certificate_wins:
#   from 7 faults, 3 requests, 4 nodes, 1.30s, 147 events
#   to   2 faults, 3 requests, 4 nodes, 7 decisions, 512ms, 186 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/oldest_certificate_wins.yaml --seed 0
about: >-
  Reproduces a known bug: a new view carries over the oldest prepared batch for a sequence number
  instead of the newest. This violates the `agreement` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: oldest_certificate_wins, view_change_timeout: 200ms, status_interval: 1s }
network: { latency: 1ms }
clients: { count: 3, retry: 100ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 5ms, through: B, do: put x 1 }
  - { at: 206ms, by: c3, do: put x 1 }
faults:
  - partition: A,B,C,c1,c2,c3 | D
    at: 5ms
    until: 206ms
  - crash: B
    at: 206ms
schedule:
  - message: B -> A Prepare#1
    drop: true
  - message: B -> C Prepare#1
    drop: true
  - message: C -> A Prepare#1
    drop: true
  - message: C -> B Prepare#1
    drop: true
  - message: D -> A Prepare#1
    drop: true
  - message: D -> B Prepare#1
    drop: true
  - message: D -> C Prepare#1
    drop: true
run: { for: 520ms, seeds: 0..1 }
expect: { violated: [agreement] }
