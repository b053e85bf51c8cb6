about: >
  B can still send but no longer receives anything. It gets no replies, so it declares all the others dead, one after
  another, and tells them so. They refute this. When E crashes, A, C and D notice, and still see each other as alive.
# Fails with --set config.flaw=never_refutes.
protocol: swim
nodes: [A, B, C, D, E]
network: { latency: 1ms..10ms }
faults:
  - cut: A,C,D,E -> B
    at: 1s
  - { crash: E, at: 8s }
run: { for: 15s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { completeness: 6s, accuracy: 6s }
  core: A,C,D
  sometimes: [declared_dead, refuted]
