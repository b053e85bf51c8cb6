about: Transactions on keys that are soon retired, so that only the ending reads them after the power cut.
protocol: linux
nodes: [n0]
config: { command: server.py, ready: listening, client: server_client.py, env: { SABOTAGE: intact } }
disk: { fsync: 1ms }
clients: { count: 2, think: 50ms..150ms, until: 900ms, keys: 3, mix: { append_fresh: 1 } }
faults: [{ crash: n0, at: 1s, until: 1100ms }]
run: { for: 2s, seeds: 0..1 }
expect: { always: [well_formed, snapshot_isolation, stays_up] }
