about: >
  Three nodes share a lock, and each of them pauses once, as in a long garbage collection. A node that
  pauses while it holds the lock still holds it when it resumes.
protocol: lock
nodes: [server, A, B, C]
network: { latency: 1ms..10ms }
faults:
  - { pause: A, at: 1s, until: 2s }
  - { pause: B, at: 3s, until: 4s }
  - { pause: C, at: 5s, until: 6s }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: [one_holder]
  sometimes: [lent]
