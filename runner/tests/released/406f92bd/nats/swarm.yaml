about: >
  A JetStream stream with three replicas. Each request publishes a message and returns its sequence
  number, so a number that is returned twice shows that an acknowledged message was lost. That happens
  in a power cut, because NATS does not sync its files before it acknowledges.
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
clients: { count: 3, mix: { generate: 100% } }
swarm:
  extends: all
  # An election takes 4 to 9 seconds.
  # Servers assume that a disk writes each sector atomically.
  disk: { torn_write: ~ }
run: { calm: 20s, seeds: 0..20 }
expect:
  always: [well_formed, unique_ids, stays_up]
  # After the last fault, the servers have this long to recover.
  eventually: { reply: 15s }
