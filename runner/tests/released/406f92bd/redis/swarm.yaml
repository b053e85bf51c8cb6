about: >
  Redis with an append-only file, and a replica that is never promoted. With
  `--set config.vars.appendfsync=everysec`, a power cut loses acknowledged writes.
protocol: linux
nodes: [n0, n1]
config:
  package: redis-server
  vars: { appendfsync: always }
  command: >
    redis-server --protected-mode no --save ""
    --appendonly yes --appendfsync {{ appendfsync }} --repl-diskless-sync-delay 0
    {% if index > 0 %} --replicaof n0 6379 {% endif %}
  ready: Ready to accept connections
  points: { snapshot: Background RDB transfer started }
  client: client.py
clients: { keys: 3, mix: { read: 50%, overwrite: 50% } }
swarm:
  extends: all
  # Servers assume that a disk writes each sector atomically.
  disk: { torn_write: ~ }
run: { calm: 8s, seeds: 0..20 }
expect:
  always: [well_formed, linearizable, durable, stays_up]
  # After the last fault, the servers have this long to recover.
  eventually: { reply: 4s }
