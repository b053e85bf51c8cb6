about: Dequeues time out while the server is down, which must not excuse the loss of an element.
protocol: linux
nodes: [n0]
config: { command: server.py, ready: listening, client: server_client.py, env: { SABOTAGE: intact } }
disk: { fsync: 1ms }
clients: { count: 4, think: 50ms..200ms, timeout: 500ms, until: 3s, mix: { enqueue: 70%, dequeue: 30% } }
script: [{ at: 5s, through: n0, do: drain }]
faults: [{ crash: n0, at: 1s, until: 2500ms }]
run: { for: 6s, seeds: 0..2 }
expect: { always: [well_formed, no_lost_messages, stays_up] }
