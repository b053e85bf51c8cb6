about: >
  Replies to clients are lost, and their retries get the original outcome, even after the coordinator restarts. The
  clients are located with Flight, Train and Car. A request for an unknown kind of saga does not start a trip when
  that kind is defined later, and a retried definition does not replace a newer one.
protocol: saga
nodes: [Agency, Flight, Train, Hotel, { name: Car, config: { seats: 0 } }]
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 3s, retry: 100ms }
script:
  - { at: 100ms, through: Flight, do: book x as gift, expect: value unknown }
  - { at: 100ms, through: Car, do: define stay Car, expect: value defined }
  - { at: 100ms, through: Agency, do: define night Hotel, expect: value defined }
  - { at: 200ms, through: Train, do: book y as night, expect: value booked }
  - { at: 500ms, through: Agency, do: define gift Hotel, expect: value defined }
  - { at: 600ms, through: Agency, do: define stay Hotel, expect: value defined }
  - { at: 2500ms, through: Agency, do: book z as stay, expect: value booked }
faults:
  - { cut: "Agency -> Flight,Train,Car", at: 0s, until: 1500ms }
matrix:
  coordinator:
    stays up: {}
    restarts: { faults: [{ cut: "Agency -> Flight,Train,Car", at: 0s, until: 1500ms }, { crash: Agency, at: 900ms, until: 1s }] }
run: { for: 4s, seeds: 0..10 }
expect: { always: all }
