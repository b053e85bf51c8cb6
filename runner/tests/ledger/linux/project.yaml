about: A compose project with a shared volume and test commands, under the default swarm.
protocol: linux
config:
  compose: compose.yml
  tests:
    parallel_driver_take: { on: east, run: /broken take }
    finally_take: { on: west, run: /broken take }
swarm: all
run: { seeds: 0..4 }
