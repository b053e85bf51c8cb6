about: A shop loses orders in a power cut. It passes with `--set config.vars.APPENDFSYNC=always`.
protocol: linux
config:
  compose: compose.yaml
  vars: { APPENDFSYNC: everysec }
  tests:
    parallel_driver_order: { on: tester, run: sh /test.sh order }
    finally_check: { on: tester, run: sh /test.sh check }
swarm: all
