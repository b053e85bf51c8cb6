# staleness_within_ttl does not hold under the flaw ttl_starts_on_arrival: A served an expired copy
# of x (version 0) 110ms after the database sent it.
# Shrunk (stopped early) from seed 0 of scenarios/cache/short_ttl.yaml with nodes=[database, A]
# and config={ttl: 100ms} and network={latency: 20ms} and disk=~ and clients=~ and script=[{at: 0ms,
# through: A, do: get x}, {at: 130ms, through: A, do: get x}] and run.for=200ms and expect={always:
# [staleness_within_ttl]} and config.flaw=ttl_starts_on_arrival:
#   from 0 faults, 2 requests, 2 nodes, 130ms, 10 events
#   to   0 faults, 2 requests, 2 nodes, 130ms, 10 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/cache/flaws/ttl_starts_on_arrival.yaml --seed 0
about: >-
  Reproduces a known bug: the TTL is counted from when a copy reaches the cache, not from when it
  was read from the database. This violates the `staleness_within_ttl` property.
protocol: cache
nodes: [database, A]
config: { flaw: ttl_starts_on_arrival, ttl: 100ms }
network: { latency: 20ms }
script:
  - { at: 0ms, through: A, do: get x }
  - { at: 130ms, through: A, do: get x }
run: { for: 130000001ns, seeds: 0..1 }
expect: { violated: [staleness_within_ttl] }
