about: >
  Two traitors relay orders on paths that begin at another general or pass one twice, or with signatures that are double or
  for the other order. No loyal general relays these.
protocol: byzantine_generals
nodes: [A, B, C, D, E, F, G]
config: { traitors: 2 }
network: { latency: 1ms..4ms }
script:
  - { at: 0s, through: A, do: order attack }
faults:
  - { corrupt: "F,G", how: false_path, at: 0ms }
matrix:
  case:
    oral: {}
    oral, three rounds of relays: { nodes: [A, B, C, D, E, F, G, H], config.traitors: 3, run.seeds: 0..10 }
    signed:
      config.messages: signed
      # Only G has the order, so that the others do not know it when they get its forgery.
      faults:
        - { corrupt: A, how: mute, towards: "B,C,D,E,F", at: 0ms }
        - { corrupt: G, how: false_path, at: 0ms }
run: { for: 400ms, seeds: 0..100 }
expect:
  always: all
  eventually: { decided: 350ms }
