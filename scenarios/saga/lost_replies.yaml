about: >
  The replies to the clients beside Flight, Train and Car are lost, and their retries get the first outcome, after a restart of the
  coordinator too. A request for an unknown kind begins no trip when the kind is defined later, and a repeated definition
  does not replace a later one.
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
expect: { always: [all, not isolated] }
