# no_interleaving does not hold under the flaw logoot_interleaving: A interleaved the letters of
# different words: "HWeolrllod".
# Shrunk (stopped early) from seed 0 of scenarios/shared_text/concurrent_words.yaml with
# config.flaw=logoot_interleaving:
#   from 1 fault, 4 requests, 2 nodes, 2.04s, 41 events
#   to   1 fault, 2 requests, 2 nodes, 1.02s, 23 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/shared_text/flaws/logoot_interleaving.yaml --seed 0
about: >-
  Reproduces a known bug: letters are sorted by position identifiers, as in Logoot, so words typed
  at the same position interleave. This violates the `no_interleaving` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: logoot_interleaving }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: type Hello at 0 }
  - { at: 0s, through: B, do: type World at 0 }
faults:
  - partition: A | B
    at: 0s
    until: 1s
run: { for: 1020000001ns, seeds: 0..1 }
expect: { violated: [no_interleaving] }
