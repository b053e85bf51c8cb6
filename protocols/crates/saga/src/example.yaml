protocol: saga
nodes: [Agency, Flight, Hotel]
config: { seats: 1 }
clients: { timeout: 5s }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: Agency, do: book monday, expect: booked }
  - { at: 2s, through: Agency, do: book monday, expect: sold_out }
  - { at: 4s, through: Agency, do: book friday, expect: given_up }
faults:
  - { crash: Hotel, at: 3s, until: 6s }
run: { for: 10s, seeds: 20 }
expect: { always: all }
