about: >
  Explores two users typing at the same position and one of them erasing a letter, with every possible message order
  and a crash at any step.
protocol: shared_text
nodes: [A, B]
network: { latency: 1ms..100ms }
script:
  - { at: 0s, through: A, do: type ab at 0 }
  - { at: 0s, through: B, do: type c at 0 }
  - { at: 0s, through: B, do: erase 1 at 0 }
explore: { crashes: 1 }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always:
    - same_edits_same_text
    - shows_what_was_typed
    - keeps_its_place
    - words_stay_whole
    - one_edit_per_name
    - answered_is_kept
