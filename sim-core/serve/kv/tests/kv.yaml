about: >
  Three nodes of `kv`, which write checkpoints often, on a disk that only keeps what POSIX promises.
  Run it in a folder that also holds the executable, client.py and the starters' adapter.py.
protocol: linux
nodes: [n0, n1, n2]
config:
  image: [kv]
  setup: >
    /app/kv create --cluster test --id {{ index }} --nodes n0:7000,n1:7000,n2:7000 --data kv
  command: >
    ./kv open --cluster test --id {{ index }} --nodes n0:7000,n1:7000,n2:7000 --data kv
    --http 0.0.0.0:8000 --allow-unauthenticated --snapshot-after 5
  fsync: posix
  ready: serving clients
  roles: { leader: became leader, follower: became follower, candidate: became candidate }
  points:
    checkpoint: wrote a checkpoint
    torn_frame: dropping a torn frame
    failed_sync: cannot sync
  # `stays_up` excuses any exit after a failed sync, but that must never leave a log that cannot be opened.
  forbid: [is damaged, panicked]
  client: client.py
network: { latency: 100us..2ms }
disk: { fsync: 1ms..10ms, lose_unsynced: 50% }
clients: { count: 3, think: 0ms..200ms, keys: 3, mix: { read: 40%, overwrite: 60% } }
faults:
  - { crash: "n0,n1,n2", when: { reached: checkpoint, chance: 15%, after: 0ms..20ms, times: 1 }, lasting: 100ms }
swarm:
  enable_chance: 70%
  faults:
    crash: { every: 1s..3s, lasting: 10ms..500ms, at_most: any, kill: 30%, mid_step: 50% }
    disk_fails: { every: 1s..3s, lasting: 10ms..300ms, at_most: any }
    partition: { every: 1s..3s, lasting: 100ms..1s, shape: [one_alone, one_way] }
run: { chaos: 3s, calm: 500ms, seeds: 0..200 }
expect:
  always: [well_formed, linearizable, durable, stays_up, assertions]
  sometimes: [checkpoint, torn_frame, failed_sync]
