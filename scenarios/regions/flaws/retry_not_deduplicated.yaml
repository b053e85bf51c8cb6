# linearizable does not hold under the flaw retry_not_deduplicated: key y is not linearizable: 2
# operations conflict (times in ms):
#   c1#2  9.000..13.000   put y 2  returned done
#   c1#3  13.000..18.000  get y    returned 1
# Shrunk from seed 0 of scenarios/regions/duplicates.yaml with config.flaw=retry_not_deduplicated:
#   from 0 faults, 281 requests, 3 nodes, 20.0s, 11,085 events
#   to   0 faults, 3 requests, 2 nodes, 2 decisions, 19.0ms, 36 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a duplicated write is applied a second time and overwrites later values.
  This violates the `linearizable` property.
protocol: regions
nodes: [eu, us]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
script:
  - { at: 1ms, through: us, do: 'put x,y 1' }
  - { at: 1ms, through: us, do: put y 2 }
  - { at: 1ms, through: us, do: get y }
schedule:
  - message: eu -> us Prepare#2
    delay: 10ms
  - message: us -> eu Ask#1
    delay: 1ms
    copy: 1ms
run: { for: 19ms, seeds: 0..1 }
expect: { violated: [linearizable] }
