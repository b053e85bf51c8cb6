about: >
  Measures the cost of a transaction. A message takes 10 ms and a sync takes 1 ms, so an entry in a shard's log takes
  22 ms and four messages. A transfer takes three entries and two messages between the shards: 86 ms and 14 messages.
protocol: transfers
nodes: [A, B, C]
config: { shards: 2, heartbeat: 1s, election_timeout: 2s }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { count: 1, think: 100ms, timeout: 5s, retry: 5s, keys: 2, from: 3500ms, mix: { transfer: 100% } }
# The client adds a round trip. Elections and heartbeats add fewer than two messages per request.
matrix:
  case:
    transfer: { expect.measured: { latency: 105ms..107ms, messages_per_request: 15..17 } }
    # One entry. Half of the requests go to the leader of the other shard first.
    balance: { clients.mix: { balance: 100% }, expect.measured: { latency: 48ms..56ms, messages_per_request: 5..6.5 } }
    # The second shard decides once, and replies once.
    asked twice:
      faults: [{ copy: 15ms, when: { message: Prepared } }]
      expect.measured: { latency: 105ms..107ms, messages_per_request: 15..17 }
    # The second shard repeats its outcome without a new entry, and the first shard has finished by then.
    asked again later:
      faults: [{ copy: 70ms, when: { message: Prepared } }]
      expect.measured: { latency: 105ms..107ms, messages_per_request: 16..18 }
    # A late copy of the outcome costs no entry.
    told twice:
      faults: [{ copy: 70ms, when: { message: Decided } }]
      expect.measured: { messages_per_request: 15..17 }
    # Each shard is led by its preferred node, and a step waits only for a majority. The whole balance can be paid
    # out.
    at home, one replica down:
      clients: { timeout: 5s, retry: 5s }
      script: [{ at: 3500ms, through: A, do: transfer 100 from x to y, expect: value done }]
      faults: [{ crash: C, at: 0s }]
      expect.measured: { latency: 85.5ms..88.5ms }
    # A stepped down while it was cut off, and redirects the client to its successor.
    home replaced:
      clients: { timeout: 5s, retry: 5s }
      script: [{ at: 13500ms, through: A, do: balance x, expect: value 100 }]
      faults: [{ partition: "A | B,C", at: 3200ms, until: 12s }]
      expect.measured: { latency: 41.5ms..44.5ms }
measure: [latency, messages_per_request]
run: { for: 14s, seeds: 0..3 }
expect:
  always: all
