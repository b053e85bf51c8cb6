about: >
  Swarm testing: each seed picks the number of callers, their attempts and pauses, the kinds of faults and their
  rates. No caller retries too soon or too often, and every request gets a result.
protocol: retries
nodes: [Service, A, B, C]
config: { timeout: 100ms }
swarm:
  extends: all
  node_count: [2, 3, 4, 6]
expect:
  sometimes: [retried, gave_up]
