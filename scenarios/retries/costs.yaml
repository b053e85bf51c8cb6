about: >
  Measures the cost of a request that is first sent to the service and then redirected to a caller. Clients are
  assigned to callers round-robin, so c4 goes to B and does not notice that A is down. This takes three round trips of
  20 ms, and two messages between nodes.
protocol: retries
nodes: [Service, A, B]
network: { latency: 10ms }
clients: { count: 4 }
script: [{ at: 100ms, by: c4, do: call }]
faults: [{ crash: A, at: 0s }]
run: { for: 1s, seeds: 0..1 }
expect:
  always: all
  measured: { latency: 59.5ms..60.5ms, messages_per_request: 2 }
