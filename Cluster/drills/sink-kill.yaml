# The sink is killed and restarted, then paused until its lease expires. PostgreSQL must end up with every item.
title: The sink is killed, then paused
topology: local
load:
  workload: ris-day
  set: [patients=200, readsPerMonth=2000000]
  duration: 30s
timeline:
  - {at: 4s, fault: kill, target: sink, duration: 4s}
  - {at: 12s, fault: pause, target: sink, duration: 8s}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  converged_within_s: 20
  sink_equal: true
selftest:
  without: a sink that comes back
  timeline:
    - {at: 4s, fault: kill, target: sink}
  missed: [converged_within_s, sink_equal]
