protocol: retries
nodes: [Service, Caller]
clients: { timeout: 10s, retry: 10s }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: Caller, do: call, expect: gave up }
  - { at: 9s, through: Caller, do: call, expect: ok }
faults:
  - { crash: Service, at: 0s, until: 10s }
run: { for: 20s, seeds: 20 }
expect: { always: all }
