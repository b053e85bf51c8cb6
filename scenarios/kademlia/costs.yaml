about: >
  Measures the messages, round trips and stored copies of individual requests. Each message takes 1 ms.
protocol: kademlia
nodes: [A, B, C, D, E, F, G, H, I]
config: { prefilled_buckets: true, refresh: 1h, republish: 1h }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 0, expect: value stored 0 }
matrix:
  case:
    # With k = 20, all eight other nodes are queried and get a replica: 4 × 8 messages. If the first round finds
    # no closer node, the second round queries all the rest.
    all at once: { config.alpha: 8, expect.measured: { messages_per_request: 32, latency: 3.9ms..4.1ms, copies: 9, hops: 1 } }
    one at first: { config.alpha: 1, expect.measured: { messages_per_request: 32, latency: 5.9ms..6.1ms } }
    three at first: { expect.measured: { messages_per_request: 32, latency: 5.9ms..6.1ms } }
    # The lookup waits 200 ms for B, and then continues without it.
    one is dead:
      config.alpha: 8
      faults: [{ crash: B, at: 0s }]
      expect.measured: { messages_per_request: 29, latency: 201.9ms..202.1ms, copies: 8 }
    # B answers the lookup and then crashes. The client gets its reply after the 200 ms timeout for B.
    one dies:
      config.alpha: 8
      faults: [{ crash: B, at: 2500us }]
      expect.measured: { messages_per_request: 31, latency: 201.9ms..202.1ms, copies: 8 }
    # The second store skips B: (202 + 0) / 2 ms.
    one of two dies:
      nodes: [A, B]
      script: [{ at: 0s, through: A, do: store 0 }, { at: 1s, through: A, do: store 1 }]
      faults: [{ crash: B, at: 2500us }]
      expect.measured: { latency: 100.9ms..101.1ms }
    alone:
      nodes: [A]
      config.prefilled_buckets: false
      script: [{ at: 1s, through: A, do: find 0, expect: value nothing }]
    # B waits 200 ms for A, backs off for another 200 ms, and joins through C, which has a replica 4 ms later.
    first is dead:
      nodes: [A, B, C]
      faults: [{ crash: A, at: 0s }]
      config.prefilled_buckets: false
      clients: { timeout: 10ms }
      script: [{ at: 410ms, through: B, do: store 0, expect: ok }]
    # Each of the two nodes looks itself up at start-up and once a second, so it never has to retry joining: 2 ×
    # 3 × 2 messages, plus 4 for the store.
    joined:
      nodes: [A, B]
      config: { refresh: 1s, republish: 1h }
      script: [{ at: 100ms, through: A, do: store 0 }]
      run.for: 2500ms
      expect.measured: { messages_per_request: 16 }
    # Six self-lookups of 4 messages each, plus 8 for the store. A and C also refresh the bucket that contains
    # B, except that A skips the first refresh because it has just looked up the document there: 3 × 4 more.
    refreshed:
      nodes: [A, B, C]
      config.refresh: 1s
      script: [{ at: 500ms, through: A, do: store 0 }]
      run.for: 2500ms
      expect.measured: { messages_per_request: 44 }
    # If the two closest contacts are dead, the next closest take their place. A node rarely knows no live
    # contact at all.
    most are dead:
      config.k: 2
      faults: [{ crash: "D,E,F,G,H", at: 0s }]
      clients: { retry: 2s, timeout: 2s }
      script:
        - { at: 0s, through: A, do: store 1 }
        - { at: 0s, through: B, do: store 2 }
        - { at: 0s, through: C, do: store 3 }
        - { at: 0s, through: I, do: store 4 }
      expect.measured: { copies: 1.9..2 }
    # A node that gets no answers redirects its client, rather than claiming that the document does not exist.
    cut off:
      faults: [{ partition: "A | B,C,D,E,F,G,H,I", at: 0s }]
      clients: { retry: 1s, timeout: 610ms }
      script:
        - { at: 0s, through: A, do: find 0, expect: refused }
        - { at: 0s, through: B, do: find 0, expect: value nothing }
    # One of the nine holders republishes the document roughly once a second, so the others do not have to. That
    # adds 32 messages eight or nine times, and a few more if two holders start at once.
    stored anew: { config.republish: 1s, run.for: 10s, expect.measured: { messages_per_request: 288..384 } }
    # Lookups leave cached copies along their path, in addition to the two replicas, and these copies expire.
    cache:
      nodes: 30
      config: { k: 2, alpha: 1, prefilled_buckets: true, republish: 1s, cache: 1h }
      clients: { count: 30, rate: 100/s, keys: 1, from: 100ms, until: 1s, mix: { find: 100% } }
      expect.measured: { copies: 3..30 }
    cache ends:
      nodes: 30
      config: { k: 2, alpha: 1, prefilled_buckets: true, republish: 1s, cache: 500ms }
      clients: { count: 30, rate: 100/s, keys: 1, from: 100ms, until: 1s, mix: { find: 100% } }
      expect: { always: all, sometimes: [cached], measured: { copies: 2 } }
run: { for: 3s, seeds: 0..10 }
expect: { always: all }
