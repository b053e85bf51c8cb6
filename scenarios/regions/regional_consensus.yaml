about: >
  Regional consensus in a geo-distributed database: all three replicas of a row pinned to Europe are in Europe. A
  write takes 12 ms, even while Europe is cut off from the other regions, which cannot write the row during that
  time. With `--set config.pinned=0` each region has one replica, so a write takes 92 ms and times out during the
  partition.
protocol: regions
nodes:
  - { name: eu1, region: eu }
  - { name: us1, region: us }
  - { name: asia1, region: asia }
  - { name: eu2, region: eu }
  - { name: us2, region: us }
  - { name: asia2, region: asia }
  - { name: eu3, region: eu }
  - { name: us3, region: us }
  - { name: asia3, region: asia }
config: { pinned: 3 }
network:
  latency: 1ms
  regions: { eu -> eu: 5ms, us -> us: 5ms, asia -> asia: 5ms, eu -> us: 45ms, us -> asia: 55ms, eu -> asia: 110ms }
disk: { fsync: 1ms }
clients: { timeout: 3s, retry: 1s }
script:
  - { at: 2s, through: eu1, do: put x 1, expect: ok }
  - { at: 8s, through: eu1, do: put x 2, expect: ok }
  - { at: 8s, through: us1, do: put x 3, expect: no_reply }
faults:
  - { partition: "eu1,eu2,eu3 | us1,us2,us3,asia1,asia2,asia3", at: 6s, until: 12s }
run: { for: 16s, seeds: 0..100 }
measure: [latency]
expect:
  always: all
  measured: { latency: 10ms..15ms }
