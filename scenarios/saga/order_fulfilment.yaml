about: >
  An order takes three steps: the inventory reserves the goods, the payment is charged, and the shipment is created. The
  shipping service refuses, so the payment is refunded and then the goods are released.
protocol: saga
nodes: [Orders, Inventory, Payment, { name: Shipping, config: { seats: 0 } }]
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 1s, through: Orders, do: book x, expect: value sold_out }
run: { for: 2s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms, sagas_terminate: 1500ms }
  sometimes: [compensation_started]
