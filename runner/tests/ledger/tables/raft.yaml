about: The table of single faults for a protocol with roles.
protocol: raft
clients: { count: 1, think: 200ms..400ms, mix: { put: 1, get: 1 } }
faults: each
