about: A server under the default swarm, with a storm, calm runs and crashes at new log lines.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
clients: { count: 2, think: 200ms..400ms, mix: { generate: 1 } }
swarm: all
run: { chaos: 5s, seeds: 0..7 }
expect: { always: [unique_ids, stays_up] }
