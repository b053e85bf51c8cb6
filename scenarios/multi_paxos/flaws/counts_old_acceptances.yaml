# no_stale_acks_counted does not hold under the flaw counts_old_acceptances: A counted a reply from
# D, although D had not replied in ballot 2/A.
# From scenarios/multi_paxos/swarm.yaml with config.flaw=counts_old_acceptances:
#   from 38 faults, 95 requests, 7 nodes, 14.6s, 5,070 events
#   to   3 faults, 1 request, 4 nodes, 561ms, 45 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/counts_old_acceptances.yaml --seed 0
about: >-
  Reproduces a known bug: a leader counts acceptances from one of its own earlier ballots. This
  violates the `no_stale_acks_counted` property.
protocol: multi_paxos
nodes: [{ name: A, config: { election_timeout: 200ms } }, B, C, D]
config: { flaw: counts_old_acceptances, election_timeout: 10s }
network: { latency: 1ms }
script:
  - { at: 260ms, through: A, do: put x 1 }
faults:
  - { copy: 300ms, when: { message: Accepted, from: 260ms, until: 270ms } }
  - { crash: A, at: 280ms, until: 290ms }
  - { cut: A -> D, at: 280ms }
run: { for: 700ms, seeds: 0..1 }
expect: { violated: [no_stale_acks_counted] }
