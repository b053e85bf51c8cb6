about: >
  Swarm testing: each seed picks the number of miners, the network latency, the rates of lost, duplicated and
  reordered messages, and crashes and partitions. Once the faults end, all miners extend one chain, on which no coin
  is spent twice.
protocol: nakamoto
nodes: [A, B, C, D, E]
config: { hash_power: 20%, interval: 10min, confirmations: 3 }
network: { latency: 100ms..2s }
disk: { fsync: 2ms }
clients: { count: 4, think: 10min..1h, timeout: 6h, retry: 30min, keys: 100, until: 30h }
swarm:
  keep_each: 50%
  node_count: [3, 5, 8]
  config: { retarget: [4, 10, 1_000], ties: [first_seen, random] }
  network: { latency: 100ms..2min, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clock: { skew: 0s..10min, drift: 0ppm..200ppm }
  faults:
    partition: { every: 1h..8h, lasting: 10min..6h, shape: [one_alone, halves, one_way, bridge] }
    crash: { every: 30min..8h, lasting: 1min..3h, at_most: any, mid_step: 50% }
    traps: { at: messages, count: 3, after: 0s..1min, lasting: 1min..2h }
    pause: { every: 1h..8h, lasting: 1min..2h, at_most: any }
run: { chaos: 24h, calm: 16h, seeds: 0..1_000 }
expect:
  always: [all, not shipped_goods_stay_paid, not fair_share]
  eventually: { one_chain: 10h, reply: 10h }
  sometimes:
    - tied
    - length_misleads
    - orphaned
    - reorganised
    - spent_twice
    - payment_undone
    - shipped
