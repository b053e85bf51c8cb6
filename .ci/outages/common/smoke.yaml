protocol: linux
config:
  compose: [compose.yaml, tester.yaml]
  tests:
    smoke: { on: tester, run: sh /test.sh smoke }
faults: each
