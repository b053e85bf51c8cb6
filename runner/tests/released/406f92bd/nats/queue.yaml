about: >
  A JetStream stream with three replicas must keep every acknowledged message while its servers are
  restarted and frozen. To damage the files of one server as well, add
  `--set 'swarm.faults.actions.flip_bit={ every: 1s..4s, target: one }'`.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: nats-server
  command: nats-server --config /etc/nats.conf
  # With NATS 2.10 or later, try `--set 'config.vars.jetstream="sync_interval: always"'`.
  vars: { jetstream: "" }
  files:
    /etc/nats.conf: |
      server_name: {{ name }}
      client_advertise: {{ address }}
      jetstream {
        store_dir: /data
        {{ jetstream }}
      }
      cluster {
        name: test
        listen: {{ address }}:6222
        routes: [{% for n in nodes if n.name != name %}"nats://{{ n.address }}:6222", {% endfor %}]
      }
  ready: Server is ready
  points: { elected: new stream leader }
  client: client.py
  actions:
    restart: { restart: 100ms..1s, signal: INT }
    freeze: { pause: 100ms..3s }
    flip_bit: { damage: "*/streams/events/msgs/*.blk" }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 3, think: 200ms..1s, timeout: 3s, until: 36s, mix: { enqueue: 100% } }
script: [{ at: 40s, through: n0, do: drain }]
swarm:
  enable_chance: 80%
  faults:
    actions:
      restart: { every: 4s..10s, target: rolling }
      freeze: { every: 4s..12s }
run: { chaos: 28s, calm: 16s, seeds: 0..20 }
expect: { always: [well_formed, no_lost_messages, stays_up] }
