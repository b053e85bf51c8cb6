# replicas_converge does not hold under the flaw no_cross_key_dependencies: not satisfied within 1s
# of the last fault: B stores {x: 2 (1/B)}; C stores {x: 1 (1/A), 2 (1/B)}.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/reply_after_comment.yaml with
# config.flaw=no_cross_key_dependencies and script=[{at: 0s, through: A, do: put x 1}, {at: 100ms,
# through: B, do: get x}, {at: 200ms, through: B, do: put x 2}] and faults=[{crash: A, at: 2s,
# until: 2001ms}] and run.for=4s and expect={eventually: {replicas_converge: 1s}}:
#   from 1 fault, 3 requests, 3 nodes, 4.00s, 28 events
#   to   1 fault, 3 requests, 3 nodes, 2.84s, 95 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/no_cross_key_dependencies.yaml --seed 12
about: >-
  Reproduces a known bug: writes are ordered only per key, so a reader can see a write without the
  writes to other keys that it depends on. This violates the `replicas_converge` property.
protocol: causal_memory
nodes: [A, B, C]
config: { flaw: no_cross_key_dependencies }
network: { latency: 1ms, links: { A -> C: { latency: 1s } } }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 1ms, through: B, do: get x }
  - { at: 1ms, through: B, do: put x 2 }
faults:
  - crash: A
    at: 1801ms
run: { for: 2847875us, seeds: 12..13 }
expect: { eventually: { replicas_converge: 1s }, violated: [replicas_converge] }
