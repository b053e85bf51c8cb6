# insertion_order_preserved does not hold under the flaw positions_without_site_id: A displayed the
# letter `X` in a different place from where it had been typed.
# Shrunk (stopped early) from seed 0 of scenarios/shared_text/insert_between_concurrent_edits.yaml
# with config.flaw=positions_without_site_id:
#   from 0 faults, 3 requests, 2 nodes, 2.00s, 57 events
#   to   0 faults, 3 requests, 2 nodes, 10.0ms, 14 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/shared_text/flaws/positions_without_site_id.yaml --seed 0
about: >-
  Reproduces a known bug: two letters can be assigned the same position identifier, which makes it
  impossible to insert between them. This violates the `insertion_order_preserved` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: positions_without_site_id }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: type a at 0 }
  - { at: 0s, through: B, do: type b at 0 }
  - { at: 10ms, through: A, do: type X at 1 }
run: { for: 11000001ns, seeds: 0..1 }
expect: { violated: [insertion_order_preserved] }
