about: >
  Swarm testing: each seed picks how many nodes are Byzantine (fewer than a third) and how they behave, while other
  nodes crash, pause and are partitioned. No incorrect request is executed, and no forged message is accepted. Once
  the faults end, all requests are answered.
protocol: pbft
nodes: [A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 3
  think: 100ms
  timeout: 2s
  until: 33s            # so that the logs can converge
  mix: { put: 40%, get: 40%, cas: 10%, delete: 10% }
swarm:
  keep_each: 50%
  node_count: [4, 5, 6, 7, 8]
  network: { latency: 1ms..50ms, loss: 0%..10%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 10ms..500ms, keys: [1, 3, 10] }
  config: { patience: [200ms, 400ms], max_batch: [1, 64], max_in_flight: [1, 8], checkpoint_after: [2, 16] }
  faults:
    partition:
      every: 500ms..4s
      lasting: 50ms..3s
      shape: [one_alone, halves, one_way, bridge, random, flapping]
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, minority, all, rolling]
      mid_step: 50%
    traps: { at: [primary, messages], count: 3, after: 0ms..150ms, lasting: 50ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: minority }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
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
        - null_request
        - conceals_prepared
        - commits_at_once
        - far_ahead
        - relabels
      late: 10ms..1s
# The view-change timeout doubles while nothing is executed. After 5 s of faults it is at most 3.2 s. Two primaries
# may be Byzantine, and one view may start before all replicas have joined it, so it can take 3.2 s + 6.4 s + 12.8 s
# until all requests are answered.
run: { chaos: 5s, calm: 30s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 25s, same_log: 29s }
  sometimes:
    - answered_again
    - window_full
    - beyond_water_marks
    - two_proposals
    - checkpoint_stable
    - told_what_is_committed
    - state_transferred
    - out_of_patience
    - joined_view_change
    - new_view
    - carried_over
