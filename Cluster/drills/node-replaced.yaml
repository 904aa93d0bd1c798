# A node dies for good and is replaced. Then a second node dies, so the majority depends on the new node.
title: A dead node is replaced
load:
  # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
  set: [keys=60, eventualReads=0.5]
  rate: 1300
  duration: 40s
timeline:
  - {at: 3s, fault: kill, target: n1}
  - {at: 5s, fault: replace, target: n1}
  - {at: 25s, fault: kill, target: n2, duration: 4s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 30
selftest:
  without: a replacement for the dead node
  timeline:
    - {at: 3s, fault: kill, target: n1, duration: 30s}
    - {at: 25s, fault: kill, target: n2, duration: 4s}
  missed: [unavailable_ms_max]
