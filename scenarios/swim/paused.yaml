about: >
  B is paused for three seconds and is declared dead. When it resumes, it learns of this and refutes it.
protocol: swim
nodes: [A, B, C, D, E]
network: { latency: 1ms..10ms }
faults:
  - { pause: B, at: 1s, until: 4s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { completeness: 5s, accuracy: 5s }
  sometimes: [declared_dead, refuted]
