about: >
  A vote names its batch by the digest alone. A Byzantine node sends genuine votes with another batch: in its proposals, in
  certificates, in its view change and in its new view. The others compare the digests, and refuse these.
protocol: pbft
nodes: [A, B, C, D]
config: { patience: 200ms }
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 10/s, timeout: 4s, until: 1s }
matrix:
  node:
    primary: { faults: [{ corrupt: A, how: swaps_the_batch, towards: C, at: 0ms }] }
    backup:
      faults: [{ corrupt: C, how: swaps_the_batch, at: 0ms }, { crash: A, at: 500ms, until: 1500ms }]
      expect.sometimes: [unsound_view_change]
    only source:
      faults: [{ corrupt: C, how: swaps_the_batch, at: 0ms }, { cut: "A,B -> D", at: 0ms, until: 500ms }]
      expect.sometimes: [proof_refused]
    next primary:
      faults: [{ corrupt: B, how: swaps_the_batch, at: 0ms }, { crash: A, at: 500ms, until: 1500ms }]
      expect.sometimes: [new_view_refused]
run: { for: 5s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 3s, same_log: 3s }
