about: >
  Two traitors relay orders with invalid paths or signatures, and no loyal general passes them on. The paths
  start at the wrong general or visit a general twice; the signatures are duplicated or belong to the opposite
  order.
protocol: byzantine_generals
nodes: [A, B, C, D, E, F, G]
config: { traitors: 2 }
network: { latency: 1ms..4ms }
script:
  - { at: 0s, through: A, do: order attack }
faults:
  - { byzantine: "F,G", how: false_path, at: 0ms }
matrix:
  case:
    oral: {}
    oral, three rounds of relays: { nodes: [A, B, C, D, E, F, G, H], config.traitors: 3, run.seeds: 0..10 }
    signed:
      config.messages: signed
      # Only G receives the order, so the others do not know it yet when they get G's forgery.
      faults:
        - { byzantine: A, how: mute, towards: "B,C,D,E,F", at: 0ms }
        - { byzantine: G, how: false_path, at: 0ms }
run: { for: 400ms, seeds: 0..100 }
expect:
  always: all
  eventually: { termination: 350ms }
