# words_stay_whole does not hold under the flaw position_paths: A interleaved the letters of
# different words: "HWeolrllod".
# Shrunk (stopped early) from seed 0 of scenarios/shared_text/two_words.yaml with
# config.flaw=position_paths:
#   from 1 fault, 4 requests, 2 nodes, 2.04s, 41 events
#   to   1 fault, 2 requests, 2 nodes, 1.02s, 23 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/shared_text/flaws/position_paths.yaml --seed 0
about: >-
  Reproduces a known bug: letters are sorted by position identifiers, as in Logoot, so words typed
  at the same position interleave. This violates the `words_stay_whole` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: position_paths }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: type Hello at 0 }
  - { at: 0s, through: B, do: type World at 0 }
faults:
  - partition: A | B
    at: 0s
    until: 1s
run: { for: 1020000001ns, seeds: 0..1 }
expect: { violated: [words_stay_whole] }
