about: >
  Shows the bug of omnipaxos_left_alone leaving two nodes behind. E crashes just after sending its ballot to A, and A
  promises that ballot. The others elect C with a lower ballot, and A and E ignore C forever. The cluster still answers
  every request, because A and E do not redirect clients to each other.
protocol: omnipaxos
nodes: [A, B, C, D, E]
config: { heartbeat: 50ms, election_timeout: 300ms }
network: { latency: 1ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, queue: true, timeout: 1s, until: 8s }
faults:
  - { crash: D, at: 2s, until: 2.8s }
schedule:
  - crash: E
    when: { step: Tick#270, after_effect: 6 }
    lasting: 200ms
run: { for: 12s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 4s, stable_leader: 4s, same_log: 4s }
  violated: [stable_leader]
