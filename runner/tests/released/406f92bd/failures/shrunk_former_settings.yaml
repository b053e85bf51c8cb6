# acknowledged_writes_durable does not hold under the flaw replies_without_replicating: C became the
# primary in view 2 without request c1#2, which had already been acknowledged.
# Shrunk (stopped early) from seed 4 of former_settings.json:
#   from 2 faults, 4 requests, 3 nodes, 1.30s, 83 events
#   to   1 fault, 2 requests, 3 nodes, 1.30s, 79 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay shrunk_former_settings.yaml --seed 4
about: >-
  Reproduces a known bug: a primary replies without waiting for its backup, which causes split brain
  once it is deposed. This violates the `acknowledged_writes_durable` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: replies_without_replicating, ping_interval: 100ms, timeout: 400ms }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 500ms, by: c1, do: put x 1000002 }
  - { at: 1s, by: c1, do: delete y }
schedule:
  - crash: B
    when: { step: request#2, after_effect: 3 }
    lasting: 2s
run: { for: 3400ms, seeds: 4..5 }
expect: { always: [acknowledged_writes_durable] }
regression:
  variations: 200
  vary: [schedule, longer_gaps, shorter_gaps]
  longest: { crash: 2s }
  stopped_early: true
