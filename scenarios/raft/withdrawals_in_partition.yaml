about: >
  Two branches of a bank each try to pay out 80 from an account that holds 100, while they are cut off from each
  other. One branch reaches a majority and pays. The other gets no reply, and later learns that the money is gone.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s }
script:
  - { at: 1s, through: A, do: put x 100, expect: ok }
  - { at: 2s, through: A, do: get x, expect: value 100 }
  - { at: 2s, through: C, do: get x, expect: value 100 }
  - { at: 4s, through: A, do: cas x 100 20, expect: value done }
  - { at: 4s, through: C, do: cas x 100 20, expect: no_reply }
  - { at: 8s, through: C, do: cas x 100 20, expect: value differs }
  - { at: 9s, through: C, do: get x, expect: value 20 }
faults:
  - { partition: "A,B | C", at: 3s, until: 6s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s, same_log: 2s }
