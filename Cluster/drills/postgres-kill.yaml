# PostgreSQL is killed mid-batch and later paused. Every change must still be applied exactly once.
title: PostgreSQL is killed, then paused
topology: local
load:
  workload: ris-day
  set: [patients=200, readsPerMonth=2000000]
  duration: 30s
timeline:
  - {at: 4s, fault: kill, target: postgres, duration: 4s}
  - {at: 12s, fault: pause, target: postgres, duration: 6s}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  converged_within_s: 20
  sink_equal: true
selftest:
  without: a PostgreSQL that comes back
  timeline:
    - {at: 4s, fault: pause, target: postgres}
  missed: [converged_within_s, sink_equal]
