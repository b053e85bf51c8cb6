about: >-
  A node crashes while it is cut off, and receives more additions after it restarts. How
  does it know about the additions from before the crash?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, timeout: 100ms, until: 1500ms, mix: { add: 2, subtract: 1 } }
script:
  - { at: 2700ms, through: n0, do: count finally, expect: ok }
  - { at: 2700ms, through: n1, do: count finally, expect: ok }
  - { at: 2700ms, through: n2, do: count finally, expect: ok }
faults:
  - { partition: "n0,n1 | n2", at: 400ms, until: 1600ms }
  - { crash: n2, at: 1s, until: 1010ms }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
