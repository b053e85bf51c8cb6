# views_never_regress does not hold under the flaw last_arrival_wins: C reported A as `Alive 1`, but
# later reverted to the older status `Suspect 0`.
# Shrunk from seed 15 of scenarios/swim/lossy.yaml with config.flaw=last_arrival_wins:
#   from 1 fault, 0 requests, 10 nodes, 473ms, 128 events
#   to   0 faults, 0 requests, 4 nodes, 14 decisions, 451ms, 37 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/last_arrival_wins.yaml --seed 0
about: >-
  Reproduces a known bug: the last message to arrive is treated as the newest, so a stale update
  overrides a refutation. This violates the `views_never_regress` property.
protocol: swim
nodes: [A, B, C, D]
config: { flaw: last_arrival_wins }
network: { latency: 1ms }
schedule:
  - choice: A#1
    is: 0
  - choice: A#2
    is: 0
  - choice: B#1
    is: 1
  - choice: B#2
    is: 1
  - choice: C#1
    is: 1
  - choice: C#2
    is: 2
  - choice: D#1
    is: 2
  - choice: D#2
    is: 2
  - message: B -> D Ping#1
    drop: true
  - message: C -> A Ping#2
    delay: 10ms
  - message: C -> D Ack#1
    drop: true
  - message: D -> A Ping#1
    drop: true
  - message: D -> B Ping#1
    drop: true
  - message: D -> B PingReq#1
    drop: true
run: { for: 460ms, seeds: 0..1 }
expect: { violated: [views_never_regress] }
