# linearizable does not hold under the flaw reads_locked_rows: key k4 is not linearizable: 2
# operations conflict (times in ms):
#   c2#1  0.000..6.000  put k4 1  returned done
#   c1#2  6.000..6.000  get k4    returned absent
# Shrunk from seed 3 of scenarios/regions/swarm.yaml with config.flaw=reads_locked_rows:
#   from 17 faults, 652 requests, 4 nodes, 22.0s, 11,569 events
#   to   0 faults, 2 requests, 2 nodes, 6.20ms, 16 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/reads_locked_rows.yaml --seed 0
about: >-
  Reproduces a known bug: reads ignore locks, so a client may see only one of the two writes of a
  transaction. This violates the `linearizable` property.
protocol: regions
nodes: [eu, us]
config: { flaw: reads_locked_rows }
network: { latency: 1ms }
script:
  - { at: 0s, through: eu, do: 'put z,k4 1' }
  - { at: 0s, through: eu, do: get k4 }
run: { for: 6200us, seeds: 0..1 }
expect: { violated: [linearizable] }
