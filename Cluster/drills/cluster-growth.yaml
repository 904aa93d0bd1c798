# Two shards become 32 and three nodes become five, while money is transferred. Processes die during splits and moves.
title: The cluster grows while processes are killed
topology: two-shards
load:
  workload: transfer
  set: [groups=50]
  rate: 200
  duration: 70s
  answer_within: 5s
timeline:
  - {at: 3s, fault: split, shards: 8}
  - {at: 3200ms, fault: kill, target: leader, duration: 2s}
  - {at: 12s, fault: add, target: n4}
  - {at: 13s, fault: kill, target: leader, duration: 2s}
  - {at: 22s, fault: split, shards: 16}
  - {at: 22200ms, fault: kill, target: follower, duration: 2s}
  - {at: 34s, fault: add, target: n5}
  - {at: 46s, fault: split, shards: 32}
  - {at: 46400ms, fault: kill, target: leader, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  serializable: true
  stream_complete: true
  stream_ordered: true
  errors_max: 0
  converged_within_s: 60
selftest:
  without: parents that keep their records
  # All clocks agree that a day has passed.
  timeline:
    - {at: 3s, fault: split, shards: 4}
    - {at: 8s, fault: clock, target: "nodes, coordinators", offset: 24h}
    - {at: 11s, fault: kill, target: nodes, duration: 2s}
  missed: [stream_complete, stream_ordered]
