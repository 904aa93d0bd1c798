# Clients that know both coordinators fail over to the other one.
title: A coordinator is killed
load:
  set: [keys=24]
  duration: 20s
timeline:
  - {at: 4s, fault: kill, target: c1, duration: 6s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: the second coordinator
  endpoints: 1
  missed: [unavailable_ms_max, errors_max]
