about: >
  A JetStream stream with five replicas must survive restarts, killed servers, and flipped bits in
  the snapshots of up to two servers. It needs NATS 2.10 or later. See results/published-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0, n1, n2, n3, n4]
config:
  package: nats-server
  command: nats-server --config /etc/nats.conf
  files:
    /etc/nats.conf: |
      server_name: {{ name }}
      client_advertise: {{ address }}
      jetstream { store_dir: /data, sync_interval: always }
      cluster {
        name: test
        listen: {{ address }}:6222
        routes: [{% for n in nodes if n.name != name %}"nats://{{ n.address }}:6222", {% endfor %}]
      }
  ready: Server is ready
  # A server logs this when it deletes its copy of a stream, which no client asks for.
  forbid: [Detected orphaned stream]
  antithesis: false
  client: client.py
  actions:
    restart: { restart: 100ms..1s, signal: INT }
    flip_bit: { damage: "*/snapshots/*" }
    flip_other_bit: { damage: "*/snapshots/*" }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 3, think: 200ms..1s, timeout: 3s, until: 36s, mix: { enqueue: 100% } }
script: [{ at: 70s, through: n0, do: drain }]
swarm:
  enable_chance: 100%
  faults:
    crash: { every: 4s..10s, lasting: 100ms..2s, target: [any, minority, all], at_most: any, kill: 100% }
    actions:
      restart: { every: 4s..10s, target: rolling }
      flip_bit: { every: 1s..4s, target: one }
      flip_other_bit: { every: 1s..4s, target: one }
run: { chaos: 30s, calm: 45s, seeds: 0..20 }
expect: { always: [well_formed, assertions, no_lost_messages, stays_up] }
