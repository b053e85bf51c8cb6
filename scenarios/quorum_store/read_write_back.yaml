about: >
  A read writes its value back to a majority before returning it, so later reads cannot return an older one. Only A
  knows that x is 2. A read through A returns 2 only after a majority has it, so a read through B also returns 2 when
  A is partitioned. This is the scenario `new_old_inversion` without the flaw.
protocol: quorum_store
nodes: [A, B, C]
config: { anti_entropy: 1min }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 1s, through: A, do: put x 1, expect: ok }
  - { at: 2s, through: A, do: put x 2, expect: no_reply }
  - { at: 4s, through: A, do: get x, expect: value 2 }
  - { at: 6s, through: B, do: get x, expect: value 2 }
  - { at: 7200ms, through: B, do: get x, expect: value 2 }
faults:
  - crash: it             # right after the flush, before the messages that wait for it
    when: { step: persisted, times: 1, from: 2s, until: 4s }
    mid_step: true
    lasting: 1500ms
  - partition: A | B,C
    at: 5s
    until: 7s
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 500ms }
  sometimes: [wrote_back]
