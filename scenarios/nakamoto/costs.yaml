about: >
  Blocks and payments are flooded: each node forwards them once, to all peers but the sender. So a payment reaches a miner
  that is no peer of its node, without a retry. The reply for a coin with enough confirmations comes at once.
protocol: nakamoto
nodes:
  - { name: SHOP, config: { hash_power: 0%, peers: [1] } }
  - { name: RELAY, config: { hash_power: 0%, peers: [] } }
  - { name: MINER, config: { hash_power: 100%, peers: [1] } }
config: { interval: 10min, confirmations: 2, most_payments: 1 }
network: { latency: 10ms }
clients: { timeout: 4h, retry: 4h }
script:
  - { at: 1s, through: SHOP, do: pay SHOP with coin 1, expect: value paid }
  - { at: 17999s, through: SHOP, do: pay MINER with coin 1, expect: value spent }
matrix:
  confirmations:
    # 30 blocks and a payment cross two links each, and the spent coin one: 63 messages for two requests.
    two: { expect.measured: { messages_per_request: 27..36, refused: 0% } }
    # The payee ships when it hears of the payment, although no block is found.
    none:
      config: { interval: 100_000h, confirmations: 0 }
      script: [{ at: 1s, through: MINER, do: pay SHOP with coin 1, expect: value paid }]
      expect.measured: { messages_per_request: 2 }
run: { for: 5h, seeds: 0..50 }
expect:
  always: all
  eventually: { reply: 4h }
  sometimes: [shipped]
