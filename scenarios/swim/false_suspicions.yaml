about: >
  Measures the failure detector's false suspicions and detection time. No member is suspected as long as it replies in
  time, even if only to an indirect ping.
protocol: swim
nodes: 6
network: { latency: 10ms }
matrix:
  case:
    calm: { expect.measured: { indirect_ping_succeeded: 0%, refuted: 0%, late_ack: 0% } }
    a broken link:
      faults: [{ partition: A | B, at: 0s }]
      expect.measured: { refuted: 0%, indirect_ping_succeeded: 100% }
    # A round trip is longer than a period, and the acknowledgement of one probe does not count for the next.
    slow: { nodes: 2, network.latency: 150ms, expect.measured: { late_ack: 100%, refuted: 100% } }
    # One cycle probes each of the five others: five periods, the end of the last probe, and one second of suspicion.
    one is left:
      faults: [{ crash: "B,C,D,E,F", at: 0s }]
      expect.eventually: { completeness: 2300ms }
run: { for: 4s, seeds: 0..10 }
expect: { always: all }
