about: >
  The sync of an entry fails just before a checkpoint starts a new segment. The process rewrites the entry in the old
  segment, and is killed before that is synced. The next process replays the entry and serves it, so it must survive
  the power cut that follows.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 2 }
network: { latency: 1ms }
disk: { fsync: 10ms }
clients: { count: 2, timeout: 1s, retry: 200ms }
script:
  - { at: 50ms, by: c1, do: put x 1 }
  - { at: 100ms, by: c1, do: put x 2 }
  - { at: 105ms, by: c2, do: put y 3 }
faults:
  # The pause makes the process take its checkpoint before it learns of the failure.
  - { pause: A, at: 108ms, until: 120ms }
  - { disk_fails: A, at: 114ms, until: 118ms }
  - { kill: A, at: 155ms, until: 200ms }
  - { crash: A, at: 500ms, until: 600ms }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [sync_failed, entry_replayed, duplicate_request_answered]
