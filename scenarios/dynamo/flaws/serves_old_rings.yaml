# no_stale_quorum_reads does not hold under the flaw serves_old_rings: c2#1 read `nothing` from key
# x, although an earlier quorum operation had already observed `1 (1/B)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/old_ring.yaml with
# config.flaw=serves_old_rings:
#   from 3 faults, 4 requests, 5 nodes, 8.00s, 219 events
#   to   3 faults, 3 requests, 5 nodes, 3.50s, 111 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/serves_old_rings.yaml --seed 0
about: >-
  Reproduces a known bug: replicas serve coordinators that use an old ring, whose quorums may not
  overlap those of the new ring. This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes:
  - name: Keeper
    config: { member: false }
  - A
  - B
  - C
  - D
config: { flaw: serves_old_rings, interval: 1s }
network: { latency: 1ms }
script:
  - { at: 2300ms, through: Keeper, do: remove A, expect: ok }
  - { at: 3200ms, through: B, do: put x 1, expect: ok }
  - { at: 3300ms, through: A, do: get x }
faults:
  - partition: A | Keeper,B,C,D
    at: 2200ms
    until: 3100ms
  - partition: A | Keeper,C
    at: 3100ms
  - partition: B | D
    at: 3100ms
run: { for: 3500ms, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
