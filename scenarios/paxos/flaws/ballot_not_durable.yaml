# one_value_per_ballot does not hold under the flaw ballot_not_durable: two values were accepted in
# ballot 1/C: A accepted 1, and A accepted 2.
# Shrunk from seed 1 of scenarios/paxos/proposers_restart.yaml with config.flaw=ballot_not_durable:
#   from 2 faults, 12 requests, 5 nodes, 138ms, 164 events
#   to   1 fault, 2 requests, 3 nodes, 9 decisions, 87.0ms, 62 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/ballot_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a proposer that restarts reuses its first ballot with a different value.
  This violates the `one_value_per_ballot` property.
protocol: paxos
nodes:
  - name: A
    config: { roles: [acceptor] }
  - name: B
    config: { roles: [proposer] }
  - name: C
    config: { roles: [proposer] }
config: { flaw: ballot_not_durable, timeout: 100ms, back_off: 50ms }
network: { latency: 1ms }
clients: { count: 1, retry: 10ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 0s, by: c1, do: propose 2 }
faults:
  - crash: C
    at: 80ms
    until: 85ms
schedule:
  - message: A -> C Promise#1
    delay: 35ms
    copy: 20ms
  - message: c1 -> A request#1
    delay: 40ms
  - message: c2 -> C request#1
    delay: 40ms
  - message: c1 -> C request#1
    delay: 40ms
  - message: A -> B Promise#1
    delay: 10ms
  - message: C -> A Prepare#1
    delay: 20ms
  - message: B -> A Accept#1
    delay: 40ms
  - message: A -> c1 reply#1
    delay: 20ms
  - message: c1 -> C request#2
    delay: 35ms
run: { for: 88ms, seeds: 0..1 }
expect: { violated: [one_value_per_ballot] }
