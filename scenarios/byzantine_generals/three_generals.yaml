about: >
  Shows why oral messages require n > 3m: three generals cannot tolerate one traitor. The commander orders an
  attack, and C claims that the order was to retreat. B receives both messages and cannot tell which sender is
  the traitor.
protocol: byzantine_generals
nodes: [A, B, C]
network: { latency: 1ms..20ms }
script:
  - { at: 0s, through: A, do: order attack }
faults:
  - { byzantine: C, how: another_order, at: 0ms }
run: { for: 300ms, seeds: 0..1_000 }
expect: { violated: [loyal_commander_obeyed] }
