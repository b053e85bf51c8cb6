about: A table in which some rows fail.
protocol: write_ahead_log
config: { flaw: answers_before_sync }
clients: { count: 1, think: 200ms..400ms }
faults: each
