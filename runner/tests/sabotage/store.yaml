about: >
  Checks only safety, so it is up to the ending to notice a store that does nothing.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..5ms }
clients: { count: 2, think: 50ms..150ms, timeout: 500ms, keys: 3, mix: { read: 50%, overwrite: 50% } }
faults: [{ crash: n0, at: 1s, until: 1500ms }]
run: { for: 7s, seeds: 0..3 }
expect: { always: [well_formed, linearizable] }
