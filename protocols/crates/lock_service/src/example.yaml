protocol: lock_service
nodes: [A, B, C, D]
config: { lease: 5s }
clients: { count: 2 }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, by: c1, do: acquire printer, expect: held }
  - { at: 1.2s, by: c2, do: acquire printer within 200ms, expect: timed out }
  - { at: 1.7s, by: c1, do: release printer, expect: released }
  - { at: 2s, by: c2, do: update printer, expect: written }
run: { for: 5s, seeds: 20 }
expect: { always: all }
