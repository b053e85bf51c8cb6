protocol: maelstrom
nodes: [n0]
config: { workload: echo }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: n0, do: echo 7, expect: 7 }
run: { for: 2s, seeds: 20 }
expect: { always: [well_formed, echoes] }
