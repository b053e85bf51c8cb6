about: >
  The messages, round trips and copies of single requests. Each message takes 1 ms.
protocol: kademlia
nodes: [A, B, C, D, E, F, G, H, I]
config: { settled: true, refresh: 1h, republish: 1h }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 0, expect: value stored 0 }
matrix:
  case:
    # With k = 20, eight others are asked and get a replica: 4 × 8 messages. A first round that names no closer node
    # is followed by one to all others.
    all at once: { config.alpha: 8, expect.measured: { messages_per_request: 32, latency: 3.9ms..4.1ms, copies: 9, hops: 1 } }
    one at first: { config.alpha: 1, expect.measured: { messages_per_request: 32, latency: 5.9ms..6.1ms } }
    three at first: { expect.measured: { messages_per_request: 32, latency: 5.9ms..6.1ms } }
    # The lookup waits 200 ms for B, and then leaves it out.
    one is dead:
      config.alpha: 8
      faults: [{ crash: B, at: 0s }]
      expect.measured: { messages_per_request: 29, latency: 201.9ms..202.1ms, copies: 8 }
    # B answers the lookup and dies. The client is told when B has had its 200 ms.
    one dies:
      config.alpha: 8
      faults: [{ crash: B, at: 2500us }]
      expect.measured: { messages_per_request: 31, latency: 201.9ms..202.1ms, copies: 8 }
    # The next store does without B: (202 + 0) / 2 ms.
    one of two dies:
      nodes: [A, B]
      script: [{ at: 0s, through: A, do: store 0 }, { at: 1s, through: A, do: store 1 }]
      faults: [{ crash: B, at: 2500us }]
      expect.measured: { latency: 100.9ms..101.1ms }
    alone:
      nodes: [A]
      config.settled: false
      script: [{ at: 1s, through: A, do: find 0, expect: value nothing }]
    # B waits 200 ms for A, pauses as long, and joins through C, which has a replica 4 ms later.
    first is dead:
      nodes: [A, B, C]
      faults: [{ crash: A, at: 0s }]
      config.settled: false
      clients: { timeout: 10ms }
      script: [{ at: 410ms, through: B, do: store 0, expect: ok }]
    # Each of two nodes looks up itself at its start and after each second, and so has no need to try again: 2 × 3 × 2
    # messages, and 4 for the store.
    joined:
      nodes: [A, B]
      config: { refresh: 1s, republish: 1h }
      script: [{ at: 100ms, through: A, do: store 0 }]
      run.for: 2500ms
      expect.measured: { messages_per_request: 16 }
    # Six such lookups of 4 messages, and 8 for the store. A and C also refresh the bucket that has B, in which A has just
    # looked for the document the first time: 3 × 4 more.
    refreshed:
      nodes: [A, B, C]
      config.refresh: 1s
      script: [{ at: 500ms, through: A, do: store 0 }]
      run.for: 2500ms
      expect.measured: { messages_per_request: 44 }
    # If the two closest contacts are dead, the next ones take their place. Seldom does a node know no live one.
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
    # A node without any answer sends its client on, and does not say that there is no such document.
    cut off:
      faults: [{ partition: "A | B,C,D,E,F,G,H,I", at: 0s }]
      clients: { retry: 1s, timeout: 610ms }
      script:
        - { at: 0s, through: A, do: find 0, expect: refused }
        - { at: 0s, through: B, do: find 0, expect: value nothing }
    # One of the nine holders stores it anew after each second or a little more, and the others need not: eight or nine
    # times 32 messages more, and a few if two begin at once.
    stored anew: { config.republish: 1s, run.for: 10s, expect.measured: { messages_per_request: 288..384 } }
    # Lookups leave copies on their way, beside the two replicas, and these end.
    cache:
      nodes: 30
      config: { k: 2, alpha: 1, settled: true, republish: 1s, cache: 1h }
      clients: { count: 30, rate: 100/s, keys: 1, from: 100ms, until: 1s, mix: { find: 100% } }
      expect.measured: { copies: 3..30 }
    cache ends:
      nodes: 30
      config: { k: 2, alpha: 1, settled: true, republish: 1s, cache: 500ms }
      clients: { count: 30, rate: 100/s, keys: 1, from: 100ms, until: 1s, mix: { find: 100% } }
      expect: { always: all, sometimes: [cached], measured: { copies: 2 } }
run: { for: 3s, seeds: 0..10 }
expect: { always: all }
