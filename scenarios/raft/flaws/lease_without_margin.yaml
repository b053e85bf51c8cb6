# lease_is_exclusive does not hold under the flaw lease_without_margin: A serves reads under its
# lease from term 1, but B is leader of term 2.
# Shrunk from seed 24 of scenarios/raft/fast_clocks.yaml with config.flaw=lease_without_margin:
#   from 5 faults, 499 requests, 3 nodes, 2.11s, 3,089 events
#   to   1 fault, 1 request, 3 nodes, 5 decisions, 435ms, 35 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/lease_without_margin.yaml --seed 0
about: >-
  Reproduces a known bug: a lease has no margin for clock drift (Raft dissertation §6.4.1). This
  violates the `lease_is_exclusive` property.
protocol: raft
nodes:
  - name: A
    clock: { drift: -150_000ppm }
  - B
  - C
config:
  election_timeout: 150ms
  reads: lease
  max_clock_drift: 150_000ppm
  flaw: lease_without_margin
network: { latency: 3ms }
script:
  - { at: 435ms, through: A, do: get y }
faults:
  - cut: A -> B,C
    at: 300ms
schedule:
  - choice: A Election#1
    is: 175ms
  - choice: B Election#1
    is: 400ms
  - choice: C Election#1
    is: 400ms
  - choice: B Election#6
    is: 155ms
  - choice: C Election#6
    is: 200ms
run: { for: 440ms, seeds: 0..1 }
expect: { violated: [lease_is_exclusive] }
