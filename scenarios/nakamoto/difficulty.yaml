about: >
  The miners have half of the hash power for which the first difficulty was set, and their clocks differ by up to half an hour.
  Every fifty blocks the difficulty follows the time that these took, and no node refuses an honest block.
protocol: nakamoto
nodes: [A, B]
config: { hash_power: 25%, interval: 10min, retarget: 50 }
network: { latency: 1s }
clock: { skew: 0min..30min }
measure: [block_interval]
run: { for: 100h, seeds: 0..10 }
expect:
  always: all
  # Fifty blocks take 20 min each, and then 500 take 10 min: 11 min.
  measured: { block_interval: 10min..12min, refused: 0% }
