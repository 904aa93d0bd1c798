# Every shard splits, and then its children and theirs. A key waits only until the child that owns it has a leader.
title: Shards split
topology: two-shards
load:
  set: [keys=24, eventualReads=0.5]
  rate: 600
  duration: 24s
timeline:
  - {at: 4s, fault: split}
  - {at: 10s, fault: split}
  - {at: 16s, fault: split}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 500
  stream_complete: true
  stream_ordered: true
  errors_max: 0
  converged_within_s: 20
selftest:
  without: fast disks under the new shards
  timeline:
    - {at: 3s, fault: slow-disk, target: nodes, delay: 300ms, duration: 12s}
    - {at: 4s, fault: split}
  missed: [unavailable_ms_max]
