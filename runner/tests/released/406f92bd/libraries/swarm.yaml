about: >
  Registers that PySyncObj replicates, while its processes are killed and partitioned. Debian 12's
  python3-pysyncobj (0.3.11) fails this test. The other files in this folder test DuckDB, SQLite and
  renet: see results/published-bugs.md and results/new-bugs.md
  in sim's repository.
protocol: linux
nodes: [n0, n1, n2]
config:
  client: client.py
  env: { ME: "{{ address }}", ALL: "{% for n in nodes %}{{ n.address }} {% endfor %}" }
clients: { count: 3, think: 20ms..300ms, keys: 8, mix: { read: 60%, overwrite: 40% } }
swarm:
  enable_chance: 90%
  faults:
    crash: { every: 3s..6s, lasting: 50ms..1s, at_most: any, target: [any, all], kill: 100% }
    partition: { every: 2s..5s, lasting: 1s..4s, shape: [one_alone] }
run: { chaos: 24s, calm: 8s, seeds: 0..20 }
expect: { always: [well_formed, linearizable] }
