about: >
  A program replaces a file again and again, until the power is cut. With
  `--set config.env.SYNC=no`, it renames the new file without `fsync`, and can lose both versions.
protocol: linux
nodes: [n0]
config:
  workload: save.py
  check: check.py
  env: { SYNC: "yes" }
disk: { fsync: 1ms..5ms, lose_unsynced: 50% }
faults:
  - { crash: it, when: { reached: wrote, chance: 5%, times: 1, after: 0ms..5ms }, lasting: 1s }
run: { for: 1min, seeds: 0..100 }
expect: { always: [assertions] }
