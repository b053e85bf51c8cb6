about: A node in Python is paused, killed and crashed.
protocol: maelstrom
nodes: [n0]
config: { program: ./counter.py }
network: { latency: 1ms..5ms }
clients: { count: 1, think: 100ms..200ms, mix: { generate: 1 } }
faults:
  - { pause: n0, at: 500ms, until: 800ms }
  - { kill: n0, at: 1s, until: 1100ms }
  - { crash: n0, at: 2s, until: 2100ms }
run: { for: 3s, seeds: 0..1 }
expect: { always: [unique_ids] }
