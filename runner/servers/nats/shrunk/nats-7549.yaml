# no_lost_messages does not hold: lost element: c4#2 drained the queue, but 1 of 1 acknowledged
# elements was never delivered:
#   c2#1 enqueue 2000012: ok
# Shrunk from seed 0 with NATS 2.15.1:
#   from 0 faults, 178 requests, 3 nodes, 44.0s, 12,716 events
#   to   0 faults, 6 requests, 3 nodes, 81.0s, 13,662 events
# Some choices are random: other seeds may pass.
#   sim replay shrunk/nats-7549.yaml --seed 0
about: Reproduces a violation of the `no_lost_messages` property.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: nats-server
  command: nats-server --config /etc/nats.conf
  vars: { jetstream: 'sync_interval: always' }
  files:
    /etc/nats.conf: "server_name: {{ name }}\nclient_advertise: {{ address }}\njetstream {\n  store_dir: /data\n  {{ jetstream }}\n}\ncluster {\n  name: test\n  listen: {{ address }}:6222\n  routes: [{% for n in nodes if n.name != name %}\"nats://{{ n.address }}:6222\", {% endfor %}]\n}\n"
  ready: Server is ready
  points: { elected: new stream leader }
  client: client.py
  actions:
    restart: { restart: 100ms..1s, signal: INT }
    freeze: { pause: 100ms..3s }
    flip_bit: { damage: '*/streams/events/msgs/*.blk' }
  antithesis: false
  optional_assertions: [.*]
network: { latency: 1ms..5ms }
clients: { count: 3, timeout: 3s }
script:
  - { at: 3956ms, by: c3, do: enqueue 3000005 }
  - { at: 4728ms, by: c3, do: enqueue 3000006 }
  - { at: 6639ms, by: c2, do: enqueue 2000012 }
  - { at: 16827ms, through: n0, do: flip_bit }
  - { at: 17811ms, through: n1, do: restart }
  - { at: 40s, through: n0, do: drain }
run: { for: 81s, seeds: 0..1 }
expect: { always: [no_lost_messages] }
regression: { variations: 2 }
