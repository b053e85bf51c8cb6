# chosen_value_is_stable does not hold under the flaw duplicate_promises_counted: value 1 was chosen
# in ballot 1/Q, but value 2 was proposed in the higher ballot 2/P.
# Shrunk (stopped early) from seed 19 of scenarios/paxos/lossy.yaml with
# config.flaw=duplicate_promises_counted:
#   from 0 faults, 11 requests, 7 nodes, 1.01s, 167 events
#   to   0 faults, 2 requests, 5 nodes, 4 decisions, 33.0ms, 34 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/duplicate_promises_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a duplicated promise is counted as coming from another acceptor. This
  violates the `chosen_value_is_stable` property.
protocol: paxos
nodes:
  - A
  - B
  - C
  - name: P
    config: { roles: [proposer] }
  - name: Q
    config: { roles: [proposer] }
config: { flaw: duplicate_promises_counted, timeout: 100ms, back_off: 20ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: Q, do: propose 1 }
  - { at: 0s, through: P, do: propose 2 }
schedule:
  - message: Q -> A Accept#1
    drop: true
  - message: P -> B Prepare#2
    delay: 50ms
  - message: P -> C Prepare#2
    delay: 50ms
  - message: A -> P Promise#1
    delay: 5ms
    copy: 10ms
run: { for: 41065943ns, seeds: 0..1 }
expect: { violated: [chosen_value_is_stable] }
