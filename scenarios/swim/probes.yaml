about: >
  The mistakes of the detector, and its time. No member is suspected while it answers in time, if only through a helper.
protocol: swim
nodes: 6
network: { latency: 10ms }
matrix:
  case:
    calm: { expect.measured: { helped: 0%, refuted: 0%, late_ack: 0% } }
    a broken link:
      faults: [{ partition: A | B, at: 0s }]
      expect.measured: { refuted: 0%, helped: 100% }
    # A round trip is longer than a period, and the acknowledgement of one probe does not count for the next.
    slow: { nodes: 2, network.latency: 150ms, expect.measured: { late_ack: 100%, refuted: 100% } }
    # A cycle comes to each of the five others: five periods, the end of the last probe, and a second of suspicion.
    one is left:
      faults: [{ crash: "B,C,D,E,F", at: 0s }]
      expect.eventually: { completeness: 2300ms }
run: { for: 4s, seeds: 0..10 }
expect: { always: all }
