about: >
  There are fewer seats than clients, and no faults. The car is booked last and has the fewest seats. A trip that gets
  no car releases the room, and then the flight.
protocol: saga
nodes: [Agency, Flight, Hotel, { name: Car, config: { seats: 2 } }]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 5, think: 0ms..200ms, timeout: 1s, keys: 50, until: 5s }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms, sagas_terminate: 500ms }
  sometimes: [compensation_started]
