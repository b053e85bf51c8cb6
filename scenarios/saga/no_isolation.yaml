about: >
  Sagas do not isolate trips from each other. One seat is left. The first client holds the flight and waits for the
  hotel, which is down, so the second client is told that the flight is full. Then the first trip is abandoned, and
  the flight leaves with an empty seat. With two-phase commit, the second client would have waited. Sagas hold no
  locks, so other clients see steps that are later compensated.
protocol: saga
nodes: [Agency, Flight, Hotel]
config: { retry: 100ms, attempts: 3, seats: 1 }
network: { latency: 10ms }
script:
  - { at: 1000ms, through: Agency, do: book x }
  - { at: 1100ms, through: Flight, do: book x }
faults:
  - crash: Hotel
    at: 900ms
    until: 1500ms
run: { for: 3s, seeds: 0..1_000 }
expect:
  violated: [isolated]
