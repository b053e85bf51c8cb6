protocol: linux
config:
  compose: [compose.yaml, tester.yaml]
  tests:
    parallel_driver_load: { on: tester, run: sh /test.sh driver }
    finally_check: { on: tester, run: sh /test.sh check }
faults: each
