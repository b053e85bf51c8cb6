# stays_connected does not hold: A disconnected: receive channel 1 with error: reliable channel
# memory usage was exhausted.
# Shrunk (stopped early) from seed 0 of the test's scenario:
#   from 62 faults, 0 requests, 2 nodes, 5.90s, 673 events
#   to   1 fault, 0 requests, 2 nodes, 4.30s, 403 events
# Some choices are random: it fails on 0 of the first 40 seeds.
#   cargo test -- --exact reliable_channel_delivers_once
about: >-
  Reproduces a violation of the `stays_connected` property: A disconnected: receive channel 1 with
  error: reliable channel memory usage was exhausted.
protocol: node
nodes: [A, B]
network: { latency: 1ms }
faults:
  - link: all
    at: 0s
    latency: 1ms..75ms
    loss: 11%
    reorder: 8%
    until: 5s
run: { for: 30s, seeds: 163..164, ending: { enabled: false } }
expect: { always: [stays_connected] }
regression:
  variations: 270
  vary: [schedule, longer_gaps, shorter_gaps]
  longest: { link: 1min }
  unpinned: [network.latency=1ms..10ms]
  stopped_early: true
