about: >
  A client writes without waiting for other regions, and immediately reads from the leaseholder and from a nearby
  replica. It sees its own write every time.
protocol: regions
nodes:
  - { name: eu, region: eu }
  - { name: us, region: us }
  - { name: asia, region: asia }
network:
  latency: 1ms
  regions: { eu -> us: 40ms..50ms, us -> asia: 50ms..60ms, eu -> asia: 100ms..120ms }
disk: { fsync: 1ms }
clients: { count: 3, timeout: 3s, retry: 1s }
script:
  - { at: 1s, by: c2, do: put x 1 async }
  - { at: 1200ms, by: c2, do: get x }
  - { at: 1400ms, by: c2, do: get x within 5s }
  - { at: 2s, by: c3, do: put x 2 }
  - { at: 2400ms, by: c3, do: get x within 5s }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
