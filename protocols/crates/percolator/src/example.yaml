protocol: percolator
nodes: [A, B, C, D]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: C, do: append stock, expect: ok }
  - { at: 2s, through: D, do: read stock, expect: "stock [c1#1]" }
run: { for: 5s, seeds: 20 }
expect: { always: [all, not serializable] }
