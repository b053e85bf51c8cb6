about: The table of single faults for a server.
protocol: linux
nodes: [{ name: n0, config: { client: ~ } }, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
clients: { count: 1, think: 300ms..400ms, timeout: 1s, mix: { generate: 1 } }
faults: each
expect: { always: [unique_ids, stays_up] }
