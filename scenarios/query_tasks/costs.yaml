about: >
  A query costs four messages per task, plus three to collect the sum and delete the outputs. A lost message costs one
  `timeout`. An exchange that restarts after the query has no outputs left, provided that the deletion
  reached its disk.
protocol: query_tasks
nodes: [coordinator, exchange, A, B]
config: { tasks: 2, task_duration: 100ms, timeout: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms, lose_unsynced: 0% }
clients: { timeout: 1s, retry: 1s }
script:
  - { at: 100ms, through: coordinator, do: sum 100, expect: value 5050 }
matrix:
  fault:
    # Six hops, the work and two syncs.
    none: { expect.measured: { latency: 161ms..165ms, messages_per_request: 11 } }
    the sum is lost:
      faults: [{ drop: true, when: { message: Collected, times: 1 } }]
      expect.measured: { latency: 460ms..469ms, messages_per_request: 13 }
    # The deletion is not synced, so it survives half of the crashes.
    a restart:
      faults: [{ crash: exchange, at: 500ms, until: 600ms }]
      expect.measured: { exchange_restarted: 20%..80% }
    # The retry after 300 ms gets the sum that the coordinator has cached, and nothing is executed again.
    the reply is lost:
      clients: { count: 1, timeout: 1s, retry: 300ms }
      script: [{ at: 100ms, by: c1, do: sum 100 }]
      faults: [{ cut: coordinator -> c1, at: 0s, until: 350ms }]
      expect.measured: { latency: 300ms..350ms, messages_per_request: 11 }
run: { for: 2s, seeds: 0..100 }
expect: { always: all }
