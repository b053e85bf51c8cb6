# linearizable does not hold under the flaw split_drops_locks: key k7 is not linearizable: 2
# operations conflict (times in ms):
#   c4#1  50.000..320.000   put k7 1  returned done
#   c3#1  330.000..430.000  get k7    returned absent
# Shrunk from seed 0 of scenarios/regions/split_with_locked_row.yaml with
# config.flaw=split_drops_locks:
#   from 0 faults, 4 requests, 3 nodes, 4.00s, 771 events
#   to   0 faults, 3 requests, 3 nodes, 440ms, 106 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/split_drops_locks.yaml --seed 0
about: >-
  Reproduces a known bug: a shard split drops the lock on a row, and the transaction that held the
  lock never writes that row. This violates the `linearizable` property.
protocol: regions
nodes:
  - name: eu
    region: eu
  - name: us
    region: us
  - name: asia
    region: asia
config: { flaw: split_drops_locks }
network: { regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
script:
  - { at: 50ms, through: eu, do: 'put x,k7 1' }
  - { at: 280ms, through: us, do: split k4 }
  - { at: 330ms, through: asia, do: get k7 }
run: { for: 440ms, seeds: 0..1 }
expect: { violated: [linearizable] }
