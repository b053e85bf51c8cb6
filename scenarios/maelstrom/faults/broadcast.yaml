about: Runs Maelstrom's broadcast workload under one kind of fault at a time.
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
config: { workload: broadcast, topology: grid }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 5, think: 20ms..200ms, until: 5s, mix: { broadcast: 50%, messages: 50% } }
script:
  - { at: 9s, through: n0, do: messages finally, expect: ok }
  - { at: 9s, through: n1, do: messages finally, expect: ok }
  - { at: 9s, through: n2, do: messages finally, expect: ok }
  - { at: 9s, through: n3, do: messages finally, expect: ok }
  - { at: 9s, through: n4, do: messages finally, expect: ok }
matrix:
  fault:
    partition: { faults: [{ partition: "n0 | n1,n2,n3,n4", at: 1s, until: 4s }] }
    one-way cut: { faults: [{ cut: "n0 -> n1,n2,n3,n4", at: 1s, until: 4s }] }
    dropped messages: { faults: [{ link: all, loss: 20%, at: 1s, until: 4s }] }
    duplicated messages: { faults: [{ link: all, duplicate: 20%, at: 1s, until: 4s }] }
    reordered messages: { faults: [{ link: all, latency: 1ms..300ms, at: 1s, until: 4s }] }
    pause: { faults: [{ pause: n0, at: 1s, until: 3s }] }
    clock jump: { faults: [{ jump: n0, by: -1s, at: 2s }] }
    crash: { faults: [{ crash: n0, at: 2s, until: 3s }] }
run: { for: 10s, seeds: 0..20 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, all_delivered] }
