# The node that leads fewest shards is cut off and must not disturb the others when it is back.
title: A follower is cut off
load:
  set: [keys=24]
  duration: 20s
timeline:
  - {at: 4s, fault: partition, groups: [follower, others], duration: 6s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: replicas on the other nodes
  topology: one-copy
  missed: [unavailable_ms_max]
