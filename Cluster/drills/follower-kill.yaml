# A majority goes on without the node that leads fewest shards; it catches up when it is back.
title: A follower is killed
load:
  set: [keys=24]
  duration: 20s
timeline:
  - {at: 4s, fault: kill, target: follower, duration: 6s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 500
  errors_max: 0
  converged_within_s: 20
selftest:
  without: replicas on the other nodes
  topology: one-copy
  missed: [unavailable_ms_max]
