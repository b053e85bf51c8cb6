about: RabbitMQ keeps a confirmed message through a power cut.
protocol: linux
nodes: [n0]
config:
  command: /usr/lib/rabbitmq/bin/rabbitmq-server
  env:
    RABBITMQ_MNESIA_BASE: /data/db
    RABBITMQ_LOGS: "-"
    RABBITMQ_LOG_BASE: /data/log
    RABBITMQ_ENABLED_PLUGINS_FILE: /data/plugins
  ready: Server startup complete
  client: rabbitmq_client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0", at: 14s, until: 15s }]
script:
  - { at: 12s, through: n0, do: generate, expect: ok }
  - { at: 27s, through: n0, do: generate, expect: ok }
run: { for: 29s, seeds: 0..1 }
expect: { always: [well_formed, unique_ids, stays_up] }
