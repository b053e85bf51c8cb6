about: >
  Eight of forty members crash at once, and a message has room for one item of news. The least told item goes first, so no
  crash waits until the news of all others is used up.
protocol: swim
nodes: 40
config: { news: 1, suspicion: 1min }
network: { latency: 1ms }
faults:
  - { crash: "A,B,C,D,E,F,G,H", at: 100ms }
measure: [spreading_time]
run: { for: 8s, seeds: 0..10 }
expect:
  always: all
  # One item alone reaches 32 members in about four periods. Eight that share the messages take less than half as long as
  # one after another: 18 periods at most.
  measured: { spreading_time: 0s..3.6s }
