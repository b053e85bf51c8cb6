about: >
  A Byzantine node attaches the wrong batch to genuine votes, which identify their batch only by its digest. It does
  so in its proposals, certificates, view changes and new views. The others compare the digests and reject these
  messages.
protocol: pbft
nodes: [A, B, C, D]
config: { view_change_timeout: 200ms }
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 10/s, timeout: 4s, until: 1s }
matrix:
  node:
    primary: { faults: [{ byzantine: A, how: swaps_the_batch, towards: C, at: 0ms }] }
    backup:
      faults: [{ byzantine: C, how: swaps_the_batch, at: 0ms }, { crash: A, at: 500ms, until: 1500ms }]
      expect.sometimes: [invalid_view_change]
    only source:
      faults: [{ byzantine: C, how: swaps_the_batch, at: 0ms }, { cut: "A,B -> D", at: 0ms, until: 500ms }]
      expect.sometimes: [proof_refused]
    next primary:
      faults: [{ byzantine: B, how: swaps_the_batch, at: 0ms }, { crash: A, at: 500ms, until: 1500ms }]
      expect.sometimes: [new_view_refused]
run: { for: 5s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 3s, same_log: 3s }
