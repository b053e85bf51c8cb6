protocol: nakamoto
nodes:
  - { name: A, config: { hash_power: 60% } }
  - { name: B, config: { hash_power: 40% } }
config: { confirmations: 2 }
clients: { timeout: 3h, retry: 3h }
network: { latency: 1ms..5ms }
script:
  - { at: 1min, through: A, do: pay B with coin 7, expect: paid }
  - { at: 4h, through: A, do: pay A with coin 7, expect: spent }
run: { for: 8h, seeds: 20 }
expect: { always: all }
