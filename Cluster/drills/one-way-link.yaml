# A gray failure: the leader receives all messages, but its own messages are dropped.
title: A leader is not heard any more
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: isolate, from: leader, to: others, duration: 6s}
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
