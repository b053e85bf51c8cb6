about: >
  Swarm testing: each seed picks how many nodes are Byzantine (fewer than a third) and how they behave, while other
  nodes crash, pause and are partitioned. No incorrect request is executed, and no forged message is accepted. Once
  the faults end, all requests are answered.
protocol: pbft
nodes: [A, B, C, D]
swarm: all
expect:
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
