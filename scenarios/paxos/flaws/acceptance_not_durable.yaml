# chosen_value_is_stable does not hold under the flaw acceptance_not_durable: value 1 was chosen in
# ballot 1/B, but value 2 was proposed in the higher ballot 2/B.
# Shrunk from seed 0 of scenarios/paxos/crashes.yaml with config.flaw=acceptance_not_durable:
#   from 33 faults, 28 requests, 5 nodes, 1.25s, 301 events
#   to   1 fault, 2 requests, 3 nodes, 4 decisions, 62.0ms, 24 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/acceptance_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: accepted values are not written to disk, so an acceptor that restarts
  forgets a chosen value. This violates the `chosen_value_is_stable` property.
protocol: paxos
nodes:
  - name: A
    config: { roles: [acceptor] }
  - B
  - C
config: { flaw: acceptance_not_durable, timeout: 200ms, back_off: 50ms, learner_timeout: 200ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 50ms, through: A, do: propose 2 }
faults:
  - crash: B
    at: 50ms
    until: 60ms
schedule:
  - message: A -> B Promise#1
    delay: 40ms
  - message: B -> A Accept#1
    delay: 50ms
  - message: B -> C Prepare#1
    delay: 40ms
  - message: c1 -> B request#2
    delay: 10ms
run: { for: 63ms, seeds: 0..1 }
expect: { violated: [chosen_value_is_stable] }
