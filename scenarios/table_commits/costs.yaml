about: >
  Measures the messages and latency of a transaction, and the files that it leaves behind. Each message takes 1 ms.
protocol: table_commits
nodes: [catalogue, store, A, B]
config: { retention: 1h, cleanup_interval: 1h }
network: { latency: 1ms }
clients: { timeout: 3s, retry: 100ms }
script:
  - { at: 10ms, through: A, do: append x, expect: ok }
matrix:
  case:
    # Load, read, write and commit take four round trips. The store asks once which files are in use.
    calm: { expect.measured: { messages_per_request: 10, latency: 7.9ms..8.1ms, files: 1 } }
    # The catalogue redirects a client to an engine: two more round trips.
    redirected:
      clients.count: 1
      script: [{ at: 10ms, by: c1, do: append x }]
      expect.measured: { latency: 11.9ms..12.1ms }
    # The loser deletes its file, and takes four more round trips: (8 + 16) / 2 ms. The store restarts without that
    # file.
    conflict:
      script: [{ at: 10ms, through: A, do: append x }, { at: 10ms, through: B, do: append x }]
      faults: [{ crash: store, at: 1s, until: 1100ms }]
      expect.measured: { latency: 11.9ms..12.1ms, files: 2 }
    # The file that the second commit replaces is kept for the retention period, and no longer.
    replaced:
      config: { retention: 1s, cleanup_interval: 100ms }
      script: [{ at: 10ms, through: A, do: append x }, { at: 50ms, through: A, do: append x }]
      run.for: 1150ms
      expect.measured: { files: 1 }
    not yet removed:
      config: { retention: 1s, cleanup_interval: 100ms }
      script: [{ at: 10ms, through: A, do: append x }, { at: 50ms, through: A, do: append x }]
      run.for: 1050ms
      expect.measured: { files: 2 }
    # Each retry repeats only the last message. The third one reaches A again, after 20 ms at two other nodes.
    lost commit:
      nodes: [catalogue, store, A]
      faults: [{ drop: true, when: { message: Commit, nth: 1 } }]
      expect.measured: { messages_per_request: 11, files: 1 }
    # The engine has cached its reply, and sends no message for a retry.
    lost reply:
      nodes: [catalogue, store, A]
      faults: [{ cut: A -> c1, at: 0s, until: 50ms }]
      clients.count: 1
      script: [{ at: 10ms, by: c1, do: append x }]
      expect.measured: { messages_per_request: 10 }
    # After a restart, it learns from the catalogue in one round trip that the request is committed.
    restart:
      nodes: [catalogue, store, A]
      faults: [{ crash: A, at: 16500us, until: 50ms }]
      expect.measured: { messages_per_request: 12 }
    # The catalogue and the store answer both copies of a message, but the engine continues only once: 3 × 5 messages.
    duplicates: { network.duplicate: 100%, expect.measured: { messages_per_request: 15 } }
    # A reader whose files have been removed starts again.
    slow reader:
      config: { retention: 200ms, cleanup_interval: 50ms }
      clients.retry: 3s
      script:
        - { at: 10ms, through: A, do: append x }
        - { at: 50ms, through: B, do: read x, expect: ok }
        - { at: 60ms, through: A, do: append x }
      faults: [{ delay: 1s, when: { message: Read, nth: 2 } }]
      expect.sometimes: [snapshot_expired]
    # A writer whose files may have been removed does not commit them.
    slow writer:
      config: { retention: 200ms, cleanup_interval: 50ms }
      clients.retry: 3s
      faults: [{ delay: 1s, when: { message: Written, nth: 1 } }]
      expect.measured: { files: 1, latency: 1012.9ms..1013.1ms }
run: { for: 2s, seeds: 0..10 }
expect: { always: all }
