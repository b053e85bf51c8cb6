about: >
  A vote must be written to disk even if the term is already there. E refuses to vote for B, whose log is too short,
  and so enters B's term without having voted. It then votes for C in that term, and crashes. After the restart it
  remembers the vote and refuses D.
protocol: raft
nodes:
  - { name: A, config: { election_timeout: 100ms } }
  - { name: B, config: { election_timeout: 300ms } }
  - { name: C, config: { election_timeout: 300ms } }
  - { name: D, config: { election_timeout: 300ms } }
  - { name: E, config: { election_timeout: 1s } }
config: { heartbeat: 50ms }
network: { latency: 5ms, links: { C -> E: { latency: 10ms }, D -> E: { latency: 60ms } } }
disk: { fsync: 1ms }
script: [{ at: 230ms, through: A, do: put x 1, expect: ok }]
faults:
  - { cut: A -> B, at: 225ms, until: 245ms }
  - { crash: A, at: 245ms }
  - { partition: B | C | D, at: 245ms, until: 700ms }
  - { crash: E, at: 560ms, until: 570ms }
run: { for: 2s, seeds: 0..1 }
expect:
  always: all
  often: { vote_refused_log: 100%, vote_remembered: 100% }
