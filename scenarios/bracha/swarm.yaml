about: >
  Swarm test: each seed picks how many nodes are Byzantine (always fewer than a third) and how they misbehave.
  The network delays, duplicates and reorders messages. All guarantees hold among the honest nodes.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms }
clients: { count: 10, rate: 10/s, timeout: 2s, until: 4s }
swarm:
  keep_each: 70%
  node_count: [4, 5, 6, 7, 8, 10]
  network: { latency: 1ms..100ms, duplicate: 0%..20%, reorder: 0%..30% }
  faults:
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    corrupt:
      at_most: f
      how:
        - mute
        - late
        - replay
        - equivocate
        - parrot
        - twins
        - amnesia
        - another_value
        - in_anothers_name
        - ready_at_once
      late: 10ms..1s
run: { chaos: 5s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { totality: 5s, validity: 5s }
  sometimes: [delivered, joined_the_ready, false_name, two_initials, two_echoes, copied_echo]
