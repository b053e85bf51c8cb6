about: >
  A web shop with its database, and customers who retry after a timeout. With
  `--set config.env.IDEMPOTENT=no`, a retry can charge a customer twice.
protocol: linux
nodes:
  - { name: n0, config: { host: shop, command: app.py, ready: listening } }
  - { name: n1, config: { client: client.py } }
config:
  env: { IDEMPOTENT: "yes" }
  operations: [buy]
  points: { charging: charging, retried: ~ }
clients: { count: 2, timeout: 4s, mix: { buy: 100% } }
# The shop charges, but answers too late: a customer waits 500 ms, and then retries once. Random faults are rarely that brief
# and that well timed.
faults:
  - { pause: n0, when: { reached: charging, times: 2, every: 2s }, lasting: 700ms }
swarm:
  extends: all
  startup: 1s
  disk: { torn_write: ~ }
run: { calm: 6s, seeds: 0..20 }
expect: { always: [assertions, stays_up], eventually: { reply: 4s }, sometimes: [retried] }
