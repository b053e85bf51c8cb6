about: Clients compete for one key of a store that has the pitfall in `config.pitfall`.
protocol: pitfalls
nodes: [store]
network: { latency: 1ms..5ms }
clients: { count: 8, rate: 100/s, timeout: 200ms, retry: 250ms, until: 1s, keys: 1, mix: { put: 2, get: 2, cas: 6, delete: 1 } }
run: { for: 2s, seeds: 0..100 }
expect:
  always: [linearizable]
