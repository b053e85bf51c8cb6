protocol: primary_backup
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: B, do: put balance 100, expect: done }
  - { at: 3s, through: C, do: get balance, expect: 100 }
  - { at: 4s, through: C, do: cas balance 50 20, expect: differs }
faults:
  - { crash: B, at: 2s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
