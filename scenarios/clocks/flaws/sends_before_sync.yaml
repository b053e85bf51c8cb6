# lamport_order does not hold under the flaw sends_before_sync: event A#1 was stamped 1, which
# is not later than the timestamp of its causal predecessor A#1 (1).
# Shrunk from seed 0 of scenarios/clocks/restarts.yaml with config.flaw=sends_before_sync:
#   from 3 faults, 20 requests, 3 nodes, 170ms, 111 events
#   to   1 fault, 2 requests, 1 node, 21.0ms, 7 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/sends_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a message is sent before its event is on disk, so after a crash another
  event reuses its timestamp. This violates the `lamport_order` property.
protocol: clocks
nodes: [A]
config: { flaw: sends_before_sync }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 1ms, through: A, do: send A }
  - { at: 20ms, by: c1, do: send A }
schedule:
  - crash: A
    when: { step: request#1, after_effect: 1 }
    lasting: 20ms
run: { for: 22ms, seeds: 0..1 }
expect: { violated: [lamport_order] }
