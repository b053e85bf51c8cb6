# agreement does not hold under the flaw new_view_ignores_certificates: at sequence number 2, C
# executed batch 4ee2, but B executed batch f03a.
# Shrunk from seed 0 of scenarios/pbft/new_primaries_partitioned.yaml with
# config.flaw=new_view_ignores_certificates:
#   from 2 faults, 59 requests, 4 nodes, 2.96s, 2,826 events
#   to   1 fault, 3 requests, 4 nodes, 507ms, 163 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/new_view_ignores_certificates.yaml --seed 0
about: >-
  Reproduces a known bug: a new view drops the batches that were prepared in earlier views. This
  violates the `agreement` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: new_view_ignores_certificates, view_change_timeout: 200ms }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 52500us, by: c1, do: get x }
  - { at: 300ms, through: B, do: get x }
  - { at: 300ms, through: A, do: get x }
faults:
  - partition: D,C | A,B
    at: 52500us
    until: 400ms
run: { for: 510ms, seeds: 0..1 }
expect: { violated: [agreement] }
