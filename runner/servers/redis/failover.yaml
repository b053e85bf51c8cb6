about: >
  Three Redis servers, each with a Sentinel that takes part in failovers. Each request increments a
  counter, so a value that is returned twice shows that an acknowledged increment was lost. That
  happens although every write is synced, because replication is asynchronous.
protocol: linux
nodes: [n0, n1, n2]
config:
  # For a server outside /usr, add `path: [DIRECTORY]`.
  command: sh -c "redis-server sentinel.conf --sentinel & exec redis-server redis.conf"
  # Sentinel rewrites both files, so they are on the disk.
  files:
    redis.conf: |
      protected-mode no
      save ""
      appendonly yes
      appendfsync always
      repl-diskless-sync-delay 0
      {% if index > 0 %}replicaof {{ nodes[0].address }} 6379{% endif %}
    sentinel.conf: |
      sentinel monitor main {{ nodes[0].address }} 6379 2
      sentinel down-after-milliseconds main 500
      sentinel failover-timeout main 2000
  env: { SENTINEL_SERVICE: main }
  ready: Ready to accept connections
  points: { elected: MASTER MODE enabled }
  client: client.py
clients: { count: 3, think: 20ms..300ms, mix: { generate: 100% } }
# The first primary goes on answering its own clients while the others replace it. A swarm rarely causes a failover, because
# the Sentinels need a few seconds in which they reach each other and a replica.
faults:
  - { isolate: n0, at: 4s, until: 10s }
run: { for: 18s, seeds: 0..20 }
expect:
  always: [well_formed, unique_ids]
  # After the last fault, the servers have this long to recover.
  eventually: { reply: 6s }
