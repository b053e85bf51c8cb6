about: >
  Measures the cost of flooding blocks and payments. Each node forwards them once, to all peers except the sender, so
  a payment reaches a miner that is not a direct peer without a retry. A request for a coin that already has enough
  confirmations is answered immediately.
protocol: nakamoto
nodes:
  - { name: SHOP, config: { hash_power: 0%, peers: [1] } }
  - { name: RELAY, config: { hash_power: 0%, peers: [] } }
  - { name: MINER, config: { hash_power: 100%, peers: [1] } }
config: { interval: 10min, confirmations: 2, max_payments: 1 }
network: { latency: 10ms }
clients: { timeout: 4h, retry: 4h }
script:
  - { at: 1s, through: SHOP, do: pay SHOP with coin 1, expect: value paid }
  - { at: 17999s, through: SHOP, do: pay MINER with coin 1, expect: value spent }
matrix:
  confirmations:
    # 30 blocks and a payment cross two links each, and the spent coin crosses one: 63 messages for two requests.
    two: { expect.measured: { messages_per_request: 27..36, block_rejected: 0% } }
    # The payee ships as soon as it learns of the payment, although no block is found.
    none:
      config: { interval: 100_000h, confirmations: 0 }
      script: [{ at: 1s, through: MINER, do: pay SHOP with coin 1, expect: value paid }]
      expect.measured: { messages_per_request: 2 }
run: { for: 5h, seeds: 0..50 }
expect:
  always: all
  eventually: { reply: 4h }
  sometimes: [shipped]
