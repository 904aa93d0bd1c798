# The leader's wall clock is ten minutes ahead and a coordinator's ten minutes behind. Then a leader dies. Leases
# use the time since boot, so no read may be stale.
title: Clocks disagree
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: clock, target: leader, offset: 10m, duration: 10s}
  - {at: 5s, fault: clock, target: c1, offset: -10m, duration: 8s}
  - {at: 8s, fault: kill, target: leader, duration: 3s}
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
