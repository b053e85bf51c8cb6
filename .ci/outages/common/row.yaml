# An application's fault.yaml is appended to this, which has the network of a table.
protocol: linux
config:
  compose: [compose.yaml, tester.yaml]
  test_interval: 500ms
  tests:
    parallel_driver_load: { on: tester, run: sh /test.sh driver }
    finally_check: { on: tester, run: sh /test.sh check }
network: { latency: 1ms..10ms }
