about: >
  A trip takes one round trip and one sync for each step that is performed or compensated. The coordinator also needs
  one sync for each of its log records.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
config: { retry: 100ms, attempts: 3 }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 100ms, through: Agency, do: book x }
matrix:
  trip:
    # Three steps.
    booked: { expect.measured: { latency: 60ms..69ms, messages_per_request: 6 } }
    # Two steps, both compensated. The car service is never asked.
    sold out at the hotel:
      nodes: [Agency, Flight, { name: Hotel, config: { seats: 0 } }, Car]
      expect.measured: { latency: 80ms..89ms, messages_per_request: 8 }
    # The same, and the hotel is asked three times, 100 ms apart. Its replies count as messages.
    given up at the hotel:
      faults: [{ cut: Hotel -> Agency, at: 0s, until: 400ms }]
      expect.measured: { latency: 360ms..369ms, messages_per_request: 12, step_timed_out: 100% }
    # Two services each miss two requests: attempts are counted per service.
    two slow services:
      faults: [{ cut: Agency -> Flight, at: 0s, until: 250ms }, { cut: Agency -> Hotel, at: 0s, until: 480ms }]
      expect.measured: { latency: 460ms..469ms, step_timed_out: 0% }
    # A trip that has ended is not resumed, and takes seats only on its own day.
    a restart afterwards:
      config: { seats: 1 }
      script:
        - { at: 100ms, through: Agency, do: book x, expect: value booked }
        - { at: 300ms, through: Agency, do: book y, expect: value booked }
        - { at: 900ms, through: Agency, do: book x, expect: value sold_out }
      faults: [{ crash: Agency, at: 500ms, until: 600ms }]
      expect.measured: { saga_resumed: 0% }
run: { for: 2s, seeds: 0..10 }
expect: { always: all }
