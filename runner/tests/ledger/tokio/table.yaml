about: The table of single faults for a service.
protocol: service
nodes: [service, client]
clients: { count: 1, think: 300ms..400ms, timeout: 2s }
faults: each
