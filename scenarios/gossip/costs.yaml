about: >
  The messages with which one write spreads between two nodes, for each way to spread it. The client has its reply after one
  sync.
protocol: gossip
nodes: [A, B]
config: { fanout: 1, round: 100ms, anti_entropy: 1h }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 50ms, through: A, do: put x 1, expect: ok }
matrix:
  spread:
    # Each node sends 29 digests. Pull adds the delta, and push the request for it too.
    pull: { config.spread: pull, expect.measured: { messages_per_request: 59, latency: 1ms..2ms } }
    push: { config.spread: push, expect.measured: { messages_per_request: 60 } }
    # No member gossips with A, so B asks for the write when A pulls.
    pull of an outsider:
      nodes: [{ name: A, config: { member: false } }, B]
      config.spread: pull
      expect.measured: { residue: 0% }
    # One rumour is news. Then each node tells two that are known, and is told so.
    counter: { config.spread: rumours, expect.measured: { messages_per_request: 9 } }
    blind counter: { config.spread: rumours, config.stop: blind_counter, expect.measured: { messages_per_request: 4 } }
    # Each node tells four rumours on average.
    blind coin:
      config: { spread: rumours, stop: blind_coin, contacts: 4, fanout: 1, anti_entropy: 1h }
      expect.measured: { messages_per_request: 5..11 }
run: { for: 2990ms, seeds: 0..40 }
expect: { always: all }
