# money_conserved does not hold under the flaw transfer_applied_twice: not satisfied within 13s of
# the last fault: the sum of all balances has changed by 49: y has 51, z has 198.
# Shrunk (stopped early) from seed 0 of scenarios/transfers/lossy.yaml with
# config.flaw=transfer_applied_twice:
#   from 0 faults, 35 requests, 3 nodes, 14.0s, 3,053 events
#   to   0 faults, 1 request, 2 nodes, 13.1s, 1,259 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/transfers/flaws/transfer_applied_twice.yaml --seed 90
about: >-
  Reproduces a known bug: a transfer whose outcome message was lost is applied to its second account
  again. This violates the `money_conserved` property.
protocol: transfers
nodes: [A, B]
config: { flaw: transfer_applied_twice }
network: { latency: 1ms }
script:
  - { at: 2491666640ns, through: A, do: transfer 49 from y to z }
run: { for: 13125ms, seeds: 90..91 }
expect: { eventually: { money_conserved: 13s }, violated: [money_conserved] }
