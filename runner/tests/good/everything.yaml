about: >
  Everything that a scenario can say, but a swarm.
protocol: register
nodes:
  - A
  - B
  - { name: C, region: eu }
  - name: D
    region: us
    config: { heartbeat: 10ms }
    clock: { skew: -200ms, drift: +50ppm }
  - { name: E, start: later }
groups: { left: [A, B], right: "C,D" }
config: { heartbeat: 50ms, timeout: 200ms }
network:
  latency: { median: 5ms, p99: 40ms, max: 1s }
  loss: 0.5%
  duplicate: 100ppm
  reorder: 1%
  links:
    A -> B: { latency: 10ms }
    left -> C: { loss: 10% }
  regions:
    eu -> us: 80ms..90ms
    us -> eu: 80ms..90ms
  scheduler: { dawdle: 10ms }
disk: { fsync: 1ms..2ms, lose_unsynced: 100%, torn_write: 0% }
clock: { skew: 0ms..100ms, drift: 0ppm..50ppm }
clients: { count: 3, rate: 50/s, timeout: 1s, retry: 250ms, mix: { put: 60%, get: 40% }, keys: 10, from: 1s, until: 18s }
script:
  - { at: 1s, through: A, do: put x 1, expect: ok }
  - { at: 2s, through: B, do: get x, expect: value 1 }
  - { at: 6s, through: C, do: get x, expect: not_ok }
faults:
  - partition: left,c1 | right
    at: 2s
    until: 3s
  - partition: A | B | C,D
    at: 3s
  - heal: all
    at: 4s
  - cut: A -> C
    at: 4s
    until: 5s
  - clog: A,B -> C
    at: 4s
    until: 5s
  - link: A -> B
    at: 4s
    loss: 50%
    latency: 100ms..200ms
  - crash: B
    at: 5s
    until: 8s
    mid_step: true
  - crash: [C, D]
    at: 9s
  - restart: C,D
    at: 10s
  - upgrade: A,B
    at: 9500ms
    until: 9600ms
    config: { heartbeat: 20ms }
  - upgrade: B
    at: 9700ms
    config: { timeout: 100ms }
  - pause: A
    at: 10s
  - resume: A
    at: 11s
  - start: E
    at: 12s
  - leave: E
    at: 13s
  - clock_jump: A
    at: 13s
    by: -500ms
  - disk_fails: A
    at: 14s
    until: 15s
measure: [latency, log_truncated]
run: { for: 20s, until: log_truncated, seeds: 0..1_000 }
ties: seeded
limits: { events: 1_000_000, events_at_one_instant: 1_000 }
expect:
  always: [one_leader_per_term, linearizable, no_panic]
  eventually: { reply: 2s, same_log: 3s }
  sometimes: [leader_deposed]
