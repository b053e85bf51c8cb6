# The symptom: GET web/prices/.*: Operation timed out
faults: [{ pause: cache, at: 1s, until: 11s }]
run: { for: 12s, seeds: 1 }
# The service recovers, so a table only shows this bug as an outage. Here, no request may fail.
nodes: [{ name: tester, config: { tests: { anytime_smoke: { on: tester, run: sh /test.sh smoke } } } }]
