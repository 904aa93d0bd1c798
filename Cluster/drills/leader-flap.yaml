# The current leader is killed repeatedly, before the cluster has settled.
title: Leaders are killed one after the other
load:
  set: [keys=24]
  duration: 35s
timeline:
  - {at: 4s, fault: kill, target: leader, duration: 3s}
  - {at: 10s, fault: kill, target: leader, duration: 3s}
  - {at: 16s, fault: kill, target: leader, duration: 3s}
  - {at: 22s, fault: kill, target: leader, duration: 3s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: the copies that could lead instead
  topology: one-copy
  missed: [unavailable_ms_max]
