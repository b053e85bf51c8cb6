about: >
  Shows how many of six disks can fail when each object has three data shards and three parity shards. With two
  dead disks, objects can be read and written. With three they can only be read, and with four they can be
  neither read nor written until a disk comes back.
protocol: erasure_code
nodes: [A, B, C, D, E, F]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { timeout: 500ms, retry: 50ms }
script:
  - { at: 100ms, through: F, do: put x 1, expect: ok }
  - { at: 2s, through: A, do: get x, expect: value 1 }
  - { at: 3s, through: A, do: put x 2, expect: ok }
  - { at: 4s, through: B, do: get x, expect: value 2 }
faults:
  - { crash: 'E,F', at: 1s }
matrix:
  dead disks:
    none: { faults: ~ }
    one: { faults: [{ crash: F, at: 1s }] }
    two: {}
    three:
      faults: [{ crash: 'D,E,F', at: 1s }]
      script:
        - { at: 100ms, through: F, do: put x 1, expect: ok }
        - { at: 2s, through: A, do: get x, expect: value 1 }
        - { at: 3s, through: A, do: put x 2, expect: no_reply }
        - { at: 4s, through: B, do: get x, expect: value 1 }
      expect.eventually: ~
    four:
      faults: [{ crash: 'C,D,E,F', at: 1s, until: 5s }]
      script:
        - { at: 100ms, through: F, do: put x 1, expect: ok }
        - { at: 2s, through: A, do: get x, expect: no_reply }
        - { at: 3s, through: A, do: put x 2, expect: no_reply }
        - { at: 7s, through: B, do: get x, expect: value 1 }
      expect.eventually: ~
measure: [answered]
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 200ms }
