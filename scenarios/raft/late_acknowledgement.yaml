about: >
  C acknowledges entries that it is about to lose, and a copy of the acknowledgement reaches A two elections later. By
  then A is leader again, with a shorter log. It must not count C as having its new entries.
protocol: raft
nodes: [A, B, C, D, E]
config: { election_timeout: 150ms..300ms, pre_vote: true }
network: { latency: 1ms..3ms }
disk: { fsync: 1ms }
clients: { timeout: 50ms }
script:
  - { at: 1s, through: A, do: transfer A }
  - { at: 2100ms, through: A, do: put x 1 }
  - { at: 2200ms, through: A, do: put x 2 }
  - { at: 2300ms, through: A, do: put x 3 }
  - { at: 2400ms, through: A, do: put x 4 }
  - { at: 4s, through: B, do: transfer A }
  - { at: 5100ms, through: A, do: put x 5 }
faults:
  - { partition: "A,C | B,D,E", at: 2s, until: 3s }
  - { copy: 2500ms, when: { message: Appended, from: 2100ms, until: 2450ms } }
  - { partition: "A,B | C,D,E", at: 5s, until: 7s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 2s, same_log: 2s }
  sometimes: [log_truncated]
