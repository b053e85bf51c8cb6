about: >
  A read by c1 is delayed for a second, while c2 writes the key twice. If three versions of each key are retained, the
  read finds its snapshot. With two, the snapshot is gone and the transaction restarts.
protocol: percolator
nodes: [A, B]
config: { max_versions: 3 }
network: { latency: 10ms, links: { c1 -> B: { latency: 1s } } }
clients: { count: 2, timeout: 3s, retry: 3s }
script:
  - { at: 100ms, by: c2, do: append y }
  - { at: 400ms, by: c1, do: read y }
  - { at: 600ms, by: c2, do: append y }
  - { at: 900ms, by: c2, do: append y }
matrix:
  versions:
    3: { expect.measured: { snapshot_too_old: 0% } }
    2: { config.max_versions: 2, expect.measured: { snapshot_too_old: 100% } }
run: { for: 4s, seeds: 0..10 }
expect:
  always: all
  answered_within: 2500ms
  sometimes: [old_version_read]
