about: >
  A sync of two entries fails, and the node crashes after rewriting only the first. The original write of the second
  entry reaches the disk anyway, so recovery correctly replays both.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 1 }
network: { latency: 1ms }
clients: { count: 2, timeout: 2s, retry: 200ms }
script:
  - { at: 150ms, by: c2, do: put y 1 }
  - { at: 200ms, by: c1, do: cas y 2 3 }
faults:
  - disk_slow: A
    at: 100ms
    until: 255ms
    fsync: 100ms
  - disk_fails: A
    at: 250ms
    until: 400ms
schedule:
  - crash: A
    when: { step: disk#1, after_effect: 2 }
    lasting: 100ms
  - left: A#2
    kept: 1
  - left: A#3
    kept: 1
run: { for: 1s, seeds: 0..1 }
expect:
  always: [recovers_log_prefix, acknowledged_writes_durable]
  sometimes: [sync_failed, entry_replayed]
