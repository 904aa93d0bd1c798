# A node is added. Then the node that leads most shards is drained: its replicas move away, and it is removed.
title: A node is drained
load:
  # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
  set: [keys=60, eventualReads=0.5]
  rate: 1300
  duration: 40s
timeline:
  - {at: 3s, fault: add, target: n4}
  - {at: 14s, fault: drain, target: leader}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 30
selftest:
  without: other copies of the node's data
  timeline:
    - {at: 14s, fault: stop, target: "n1,n2", duration: 4s}
  missed: [unavailable_ms_max]
