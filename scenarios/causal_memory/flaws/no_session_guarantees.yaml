# causal_visibility does not hold under the flaw no_session_guarantees: B made a write visible
# before its dependencies: the write was `x = 3 (1/B) after 1/A`, but B had applied only the writes
# [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/clients_switch_nodes.yaml with
# config.flaw=no_session_guarantees and nodes=[A, B] and clients={count: 1, timeout: 100ms, retry:
# 50ms} and network={latency: 1ms} and disk={fsync: 1ms} and faults=[{partition: A | B, at: 0s},
# {crash: A, at: 20ms}] and script=[{at: 0s, by: c1, do: put x 1}, {at: 30ms, by: c1, do: put x 2},
# {at: 300ms, by: c1, do: put x 3}] and run.for=1s and expect={always: [causal_visibility]}:
#   from 2 faults, 3 requests, 2 nodes, 302ms, 17 events
#   to   2 faults, 3 requests, 2 nodes, 273ms, 13 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/no_session_guarantees.yaml --seed 0
about: >-
  Reproduces a known bug: when a client switches nodes, the new node serves it without waiting for
  the writes that the client has already seen. This violates the `causal_visibility` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: no_session_guarantees }
network: { latency: 1ms }
clients: { count: 1, timeout: 100ms, retry: 250ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
  - { at: 2ms, by: c1, do: put x 2 }
  - { at: 272ms, by: c1, do: put x 3 }
faults:
  - partition: A | B
    at: 0s
  - crash: A
    at: 2ms
run: { for: 274000001ns, seeds: 0..1 }
expect: { violated: [causal_visibility] }
