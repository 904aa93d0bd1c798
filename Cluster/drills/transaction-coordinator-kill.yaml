# Coordinators die between the rounds of transactions. The shards must finish or abort these by themselves, while
# clients repeat them under the same token. A small delay keeps several transactions under way at each kill.
title: Coordinators are killed during transactions
load:
  workload: transfer
  set: [groups=10]
  duration: 28s
  answer_within: 3s
timeline:
  - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 2ms, duration: 24s}
  - {at: 4s, fault: kill, target: c1, duration: 2s}
  - {at: 9s, fault: kill, target: c2, duration: 2s}
  - {at: 14s, fault: kill, target: c1, duration: 2s}
  - {at: 19s, fault: kill, target: c2, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  serializable: true
  locked_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: client tokens
  # A longer delay and fewer conflicts: some transactions commit and lose their answers.
  set: [tokens=false, groups=200]
  timeline:
    - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 15ms, duration: 24s}
    - {at: 4s, fault: kill, target: c1, duration: 2s}
    - {at: 9s, fault: kill, target: c2, duration: 2s}
    - {at: 14s, fault: kill, target: c1, duration: 2s}
    - {at: 19s, fault: kill, target: c2, duration: 2s}
  missed: [serializable]
