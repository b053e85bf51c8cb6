about: >
  An eligible replica takes over when the last in-sync replica fails. B drops out of the in-sync set and misses
  a record. C then drops out too, but A cannot commit on its own, so C misses nothing and stays eligible. A
  fails permanently, and B and C come back. C becomes the leader, B catches up, and no record is lost.
protocol: kraft
nodes: [K1, K2, K3, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 1s, retry: 200ms }
script:
  - { at: 2s, through: A, do: produce 1, expect: value offset 0 }
  - { at: 4s, through: A, do: produce 2, expect: value offset 1 }
  - { at: 6s, through: A, do: produce 3, expect: no_reply }
  - { at: 10s, through: B, do: produce 4, expect: value offset 2 }
  - { at: 11s, through: B, do: consume 1, expect: value 2 at 1 }
faults:
  - { crash: B, at: 2500ms, until: 8s }
  - { crash: C, at: 5s, until: 8500ms }
  - { crash: A, at: 7500ms }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 1s, same_log: 3s }
  sometimes: [eligible_elected, too_few_in_sync]
