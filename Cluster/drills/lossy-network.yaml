# One message in a hundred is dropped between nodes, and the transport does not resend it.
title: The network loses messages
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: loss, groups: [n1, n2, n3], percent: 1, duration: 8s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: most messages
  timeline:
    - {at: 4s, fault: loss, groups: [n1, n2, n3], percent: 95, duration: 8s}
  missed: [unavailable_ms_max]
