about: A grid whose cells pass, fail and are inconclusive.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 2, think: 50ms..200ms, mix: { put: 1, get: 1 } }
faults: [{ crash: A, at: 1s, until: 1500ms }]
matrix:
  network.loss: [0%, 60%, 100%]
  expect.eventually.reply: [2s, 3s]
run: { for: 5s }
measure: [latency]
expect: { always: all, eventually: { reply: 2s }, sometimes: [leader_elected] }
