about: >
  Counts the messages needed to spread one write between two nodes, for each gossip mode. The client gets its
  reply after one disk sync.
protocol: gossip
nodes: [A, B]
config: { fanout: 1, round: 100ms, anti_entropy: 1h }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 50ms, through: A, do: put x 1, expect: ok }
matrix:
  spread:
    # Each node sends 29 digests. Pull adds one message for the delta, and push adds another to request it.
    pull: { config.spread: pull, expect.measured: { messages_per_request: 59, latency: 1ms..2ms } }
    push: { config.spread: push, expect.measured: { messages_per_request: 60 } }
    # A is not a member, so no node gossips with it. B requests the write when A pulls.
    pull of an outsider:
      nodes: [{ name: A, config: { member: false } }, B]
      config.spread: pull
      expect.measured: { residue: 0% }
    # The first rumour is new. Each node then sends it twice more, and is told both times that it is already
    # known.
    counter: { config.spread: rumours, expect.measured: { messages_per_request: 9 } }
    blind counter: { config.spread: rumours, config.stop_rule: blind_counter, expect.measured: { messages_per_request: 4 } }
    # Each node sends the rumour four times on average.
    blind coin:
      config: { spread: rumours, stop_rule: blind_coin, contacts: 4, fanout: 1, anti_entropy: 1h }
      expect.measured: { messages_per_request: 5..11 }
run: { for: 2990ms, seeds: 0..40 }
expect: { always: all }
