about: >
  Shows why reads must write back. A logs that x is 2, and crashes before telling any other node. A client reads x
  through A and gets 2, the newest value. Then A is partitioned, and a client that reads x through B gets 1, although
  each read asked a majority. read_write_back.yaml is the correct version, with the same faults and the same requests.
protocol: quorum_store
nodes: [A, B, C]
config: { anti_entropy: 1min, flaw: no_write_back }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 1s, through: A, do: put x 1, expect: ok }
  - { at: 2s, through: A, do: put x 2, expect: not_ok }
  - { at: 4s, through: A, do: get x, expect: value 2 }
  - { at: 6s, through: B, do: get x, expect: value 1 }    # two seconds after it was 2
faults:
  - crash: it             # right after the flush, before the messages that wait for it
    when: { step: persisted, times: 1, from: 2s, until: 4s }
    mid_step: true
    lasting: 1500ms
  - partition: A | B,C
    at: 5s
    until: 7s
run: { for: 8s, seeds: 0..1_000 }
expect: { violated: [linearizable] }
