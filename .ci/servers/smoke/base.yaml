# Each other file in this folder has the `config` that completes this scenario.
about: A server starts, stops, starts again from its files, and serves a request.
protocol: linux
nodes: [n0]
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
script: [{ at: 8s, through: n0, do: generate, expect: ok }]
run: { for: 9s, seeds: 0..1 }
expect: { always: [well_formed, stays_up] }
