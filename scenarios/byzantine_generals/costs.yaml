about: >
  The messages of an agreement among seven generals: oral ones grow with each further traitor, and signed ones do not. The
  reply comes after the round before the order, and m + 1 further ones.
protocol: byzantine_generals
nodes: [A, B, C, D, E, F, G]
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: order attack, expect: value attack }
matrix:
  case:
    # 6 + 6 × 5, and 6 × 5 × 4 more.
    OM(1): { expect.measured: { messages_per_request: 36, latency: 149.9ms..150.1ms } }
    OM(2): { config.traitors: 2, expect.measured: { messages_per_request: 156, latency: 199.9ms..200.1ms } }
    # Each lieutenant relays an order once.
    SM(2): { config: { messages: signed, traitors: 2 }, expect.measured: { messages_per_request: 36, latency: 199.9ms..200.1ms } }
    # A lieutenant sends the client to the commander, who has decided by then: (150 + 2) / 2 ms.
    asked later:
      script:
        - { at: 0s, through: A, do: order attack }
        - { at: 200ms, through: B, do: order retreat, expect: value attack }
      expect.measured: { latency: 75.9ms..76.1ms }
run: { for: 400ms, seeds: 0..10 }
expect:
  always: all
  eventually: { decided: 250ms }
