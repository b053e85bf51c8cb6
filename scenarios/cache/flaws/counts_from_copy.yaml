# served_in_time does not hold under the flaw counts_from_copy: A served an expired copy of x
# (version 0) 110ms after the database sent it.
# Shrunk (stopped early) from seed 0 of scenarios/cache/short_lived.yaml with nodes=[database, A]
# and config={ttl: 100ms} and network={latency: 20ms} and disk=~ and clients=~ and script=[{at: 0ms,
# through: A, do: get x}, {at: 130ms, through: A, do: get x}] and run.for=200ms and expect={always:
# [served_in_time]} and config.flaw=counts_from_copy:
#   from 0 faults, 2 requests, 2 nodes, 130ms, 10 events
#   to   0 faults, 2 requests, 2 nodes, 130ms, 10 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/cache/flaws/counts_from_copy.yaml --seed 0
about: >-
  Reproduces a known bug: the TTL is counted from when a copy reaches the cache, not from when it
  was read from the database. This violates the `served_in_time` property.
protocol: cache
nodes: [database, A]
config: { flaw: counts_from_copy, ttl: 100ms }
network: { latency: 20ms }
script:
  - { at: 0ms, through: A, do: get x }
  - { at: 130ms, through: A, do: get x }
run: { for: 130000001ns, seeds: 0..1 }
expect: { violated: [served_in_time] }
