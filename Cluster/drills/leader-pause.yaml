# A paused process keeps its connections open, so its peers notice only by timeout. Requests already sent to it must
# time out too, so some responses are late.
title: A leader is paused
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: pause, target: leader, duration: 6s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 3000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: early elections
  topology: slow-elections
  missed: [unavailable_ms_max]
