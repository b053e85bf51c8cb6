# linearizable does not hold under the flaw sessions_not_transferred: key x is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  0.000..2.000    put x 1    returned done
#   c1#2  2.000..254.000  cas x 1 2  returned differs
# Shrunk from seed 27 of scenarios/hash_ring/churn.yaml with config.flaw=sessions_not_transferred:
#   from 0 faults, 214 requests, 5 nodes, 14.0s, 2,974 events
#   to   0 faults, 3 requests, 5 nodes, 1 decision, 260ms, 50 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/sessions_not_transferred.yaml --seed 0
about: >-
  Reproduces a known bug: client sessions are not transferred with their keys, so the new owner
  executes a retried request a second time. This violates the `linearizable` property.
protocol: hash_ring
nodes: [Keeper, A, B, C, D]
config: { flaw: sessions_not_transferred }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: put x 1 }
  - { at: 0s, through: Keeper, do: cas x 1 2 }
  - { at: 200ms, through: B, do: remove D }
schedule:
  - message: D -> c1 reply#2
    drop: true
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [linearizable] }
