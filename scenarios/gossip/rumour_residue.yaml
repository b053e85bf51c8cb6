about: >
  Measures how many of 1,000 nodes a rumour misses, and how many messages it costs per node, for each stopping
  rule. The rules are from Demers et al. 1987, §1.4. Anti-entropy is turned off, so the missed nodes never catch
  up.
protocol: gossip
nodes: 1_000
config: { spread: rumours, fanout: 1, round: 1s, anti_entropy: 1_000h, contacts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1, expect: ok }
matrix:
  # Each range covers all four stopping rules.
  config.contacts:
    1: { config.contacts: 1, expect.measured: { residue: 15%..99% } }
    2: { config.contacts: 2, expect.measured: { residue: 4%..25% } }
    3: { config.contacts: 3, expect.measured: { residue: 1%..8% } }
    4: { config.contacts: 4, expect.measured: { residue: 0.3%..3% } }
  config.stop_rule: [coin, counter, blind_coin, blind_counter]
measure: [residue, traffic]
run: { for: 60s, seeds: 0..200 }
expect:
  always: [versions_never_regress]
