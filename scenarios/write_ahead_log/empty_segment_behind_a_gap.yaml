about: >
  A disk error loses an entry, and the node crashes after it has begun the next segment. Recovery removes that empty
  segment, and then the earlier one, which the snapshot covers.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 15ms }
clients: { count: 3, timeout: 2s, retry: 200ms }
script:
  - { at: 100ms, by: c3, do: put k3 4000004 }
  - { at: 150ms, by: c2, do: put z 2000006 }
  - { at: 339198us, by: c2, do: put k7 2000007 }
  - { at: 550ms, by: c1, do: cas k9 1000006 1000007 }
faults:
  - link: all
    at: 0s
    latency: 1ms
    loss: 12%
    until: 2s
  - disk_fails: A
    at: 200ms
    until: 320ms
  - disk_slow: A
    at: 400ms
    until: 691ms
    fsync: 140ms
  - pause: A
    at: 600ms
    until: 780ms
  - disk_fails: A
    at: 690ms
    until: 700ms
  - pause: A
    at: 800ms
    until: 880ms
  - disk_slow: A
    at: 850ms
    until: 1080ms
    fsync: 100ms
  - crash: A
    at: 1110ms
    until: 1150ms
run: { for: 5750ms, seeds: 16..17 }
expect: { always: [bounded_log_size] }
