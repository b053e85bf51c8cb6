protocol: write_ahead_log
nodes: [A]
disk: { fsync: 2ms }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: put balance 100, expect: done }
  - { at: 4s, through: A, do: get balance, expect: 100 }
faults:
  - { crash: A, at: 2s, until: 3s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
