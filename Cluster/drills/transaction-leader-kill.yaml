# Leaders die while transactions hold locks in their shards. The next leaders must finish or abort each of them.
# A small delay keeps several transactions under way at each kill.
title: Leaders are killed during transactions
load:
  workload: transfer
  set: [groups=10]
  duration: 28s
  answer_within: 3s
timeline:
  - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 2ms, duration: 24s}
  - {at: 4s, fault: kill, target: leader, duration: 2s}
  - {at: 9s, fault: kill, target: leader, duration: 2s}
  - {at: 14s, fault: kill, target: leader, duration: 2s}
  - {at: 19s, fault: kill, target: leader, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  serializable: true
  locked_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: the copies that could lead instead
  topology: one-copy
  missed: [locked_ms_max]
