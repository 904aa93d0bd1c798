# A node is added under load, and the leader is killed while replicas move to the new node.
title: A node is added
load:
  # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
  set: [keys=60, eventualReads=0.5]
  rate: 1300
  duration: 35s
timeline:
  - {at: 4s, fault: add, target: n4}
  - {at: 5s, fault: kill, target: leader, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 30
selftest:
  without: nodes that survive when one is killed
  timeline:
    - {at: 5s, fault: kill, target: nodes, duration: 2s}
  missed: [unavailable_ms_max]
