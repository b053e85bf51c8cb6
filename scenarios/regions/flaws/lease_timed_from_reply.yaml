# lease_is_exclusive does not hold under the flaw lease_timed_from_reply: node eu was still serving
# reads of shard 2 under its lease from epoch 3 after node us had acquired the lease in epoch 4.
# Shrunk from seed 18 of scenarios/regions/swarm.yaml with config.flaw=lease_timed_from_reply:
#   from 14 faults, 241 requests, 3 nodes, 9.64s, 3,718 events
#   to   2 faults, 2 requests, 3 nodes, 1.15s, 162 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/lease_timed_from_reply.yaml --seed 0
about: >-
  Reproduces a known bug: a leaseholder measures its lease from the time it was granted instead of
  the time it was requested. This violates the `lease_is_exclusive` property.
protocol: regions
nodes: [eu, us, asia]
config: { flaw: lease_timed_from_reply }
network: { latency: 1ms }
script:
  - { at: 1ms, through: eu, do: move y eu }
  - { at: 7ms, through: eu, do: get y }
faults:
  - clog: eu -> us,asia
    at: 7ms
  - clog: us,asia -> eu
    at: 7ms
    until: 1150ms
run: { for: 2400ms, seeds: 0..1 }
expect: { violated: [lease_is_exclusive] }
