about: A crash test of a shell script, whose child processes replace a file.
protocol: linux
nodes: [n0]
config:
  workload: sh -c 'for n in 1 2 3 4 5 6; do echo $n | cat >next; sync next; mv next value; echo saved; sleep 0.2; done'
  check: sh -c 'test ! -e value || test -s value'
disk: { fsync: 20ms, lose_unsynced: 50% }
faults:
  - { kill: n0, at: 250ms, until: 300ms }
  - { disk_stalls: n0, at: 500ms, until: 900ms }
  - { crash: n0, at: 800ms, until: 1s }
run: { for: 3s, seeds: 0..2 }
expect: { always: [assertions, stays_up] }
