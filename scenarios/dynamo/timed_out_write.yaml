about: >
  A write that times out has not been refused. C is cut off, so its write at `quorum` gets no reply, and the majority
  still reads the old value. But C has stored the write, and nothing rolls it back. After the partition heals, the
  majority reads the value that no client was told had been written.
protocol: dynamo
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
script:
  - { at: 1s, through: C, do: put x 1 at quorum, expect: ok }
  - { at: 1500ms, through: C, do: get x at quorum, expect: value 1 }
  - { at: 3s, through: C, do: put x 4 at quorum, expect: no_reply }
  - { at: 5s, through: A, do: get x at quorum, expect: value 1 }
  - { at: 11s, through: A, do: get x at quorum, expect: value 4 }
faults:
  - partition: A,B | C
    at: 2s
    until: 6s
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
