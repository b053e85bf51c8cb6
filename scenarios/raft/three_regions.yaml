about: >
  Five nodes are spread over three continents, and one continent is partitioned. The others have a majority and carry
  on. Each write takes one round trip to the nearest majority.
protocol: raft
nodes:
  - { name: Iowa, region: america }
  - { name: Oregon, region: america }
  - { name: Dublin, region: europe }
  - { name: Paris, region: europe }
  - { name: Tokyo, region: asia }
groups: { west: [Iowa, Oregon], east: [Dublin, Paris, Tokyo] }
config: { heartbeat: 200ms, election_timeout: 1s..2s }
network:
  regions:                        # each latency applies in both directions
    america -> america: 10ms..15ms
    europe -> europe: 5ms..10ms
    america -> europe: 40ms..50ms
    america -> asia: 50ms..60ms
    europe -> asia: 100ms..120ms
disk: { fsync: 2ms }
clients: { count: 3, rate: 10/s, timeout: 3s, retry: 1s, until: 25s }
script:
  - { at: 12s, through: Iowa, do: put k9 1, expect: not_ok }
  - { at: 16s, through: Tokyo, do: put k8 1, expect: ok }
faults:
  - partition: west | east
    at: 10s
    until: 20s
run: { for: 40s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 10s, stable_leader: 10s, same_log: 10s }
  sometimes: [leader_deposed]
