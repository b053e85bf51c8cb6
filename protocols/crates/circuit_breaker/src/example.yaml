protocol: circuit_breaker
nodes: [Service, Caller]
config: { cooldown: 3s }
clients: { timeout: 2s, retry: 2s }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: Caller, do: pay, expect: paid }
  - { at: 3s, through: Caller, do: pay, expect: unanswered }
  - { at: 4.5s, through: Caller, do: pay, expect: turned_away }
  - { at: 8s, through: Caller, do: pay, expect: paid }
faults:
  - { crash: Service, at: 2s, until: 5s }
run: { for: 10s, seeds: 20 }
expect: { always: all }
