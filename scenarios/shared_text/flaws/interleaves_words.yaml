# no_interleaving does not hold under the flaw interleaves_words: B interleaved the letters of
# different words: "HHeelllloo".
# Shrunk from seed 0 of scenarios/shared_text/concurrent_words.yaml with
# config.flaw=interleaves_words:
#   from 1 fault, 4 requests, 2 nodes, 2.04s, 41 events
#   to   0 faults, 2 requests, 2 nodes, 10.0ms, 11 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/interleaves_words.yaml --seed 0
about: >-
  Reproduces a known bug: concurrent insertions at the end of the text interleave. This violates the
  `no_interleaving` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: interleaves_words }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: type Hello at 1 }
  - { at: 0s, through: B, do: type Hello at 1 }
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [no_interleaving] }
