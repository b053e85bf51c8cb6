about: >
  Two kinds of saga share the same services. A sale reserves the goods, charges the payment and ships, while a
  subscription charges first and then reserves. Shipping refuses, so the sale's steps are compensated in reverse
  order, and the subscription is booked.
protocol: saga
nodes: [Orders, Inventory, Payment, { name: Shipping, config: { seats: 0 } }]
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 1s, through: Orders, do: 'define sale Inventory,Payment,Shipping', expect: value defined }
  - { at: 1s, through: Orders, do: 'define subscription Payment,Inventory', expect: value defined }
  - { at: 2s, through: Orders, do: book x as sale, expect: value sold_out }
  - { at: 2s, through: Orders, do: book x as subscription, expect: value booked }
  - { at: 2s, through: Orders, do: book x as gift, expect: value unknown }
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms, sagas_terminate: 2500ms }
  sometimes: [compensation_started]
