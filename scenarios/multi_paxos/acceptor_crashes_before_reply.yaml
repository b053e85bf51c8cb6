about: >
  An acceptance counts once it is on disk, even if the acceptor crashes before replying. B logs an acceptance,
  is paused while the sync completes, and then crashes. After restarting, B finds the acceptance on its disk,
  and together with A that makes a majority.
protocol: multi_paxos
nodes: [A, B]
config: { election_timeout: 200ms }
network: { latency: 500us..1500us }
disk: { fsync: 7500us }
script:
  - { at: 225ms, through: A, do: put x 1 }
faults:
  - { pause: B, at: 230ms, until: 240ms }
  - { crash: B, at: 235ms, until: 240ms }
schedule:
  - { choice: A Election#1, is: 172ms }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: all
