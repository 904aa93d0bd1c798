# Blocks of a node's sorted files change while it is down. Small log files force the flushes that write such files.
title: Sorted files are corrupted
topology: small-logs
load:
  workload: ycsb-a
  set: [records=8000, fields=1, fieldBytes=8000, distribution=uniform]
  rate: 300
  duration: 30s
timeline:
  - {at: 18s, fault: corrupt, target: follower, file: sorted}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  converged_within_s: 30
selftest:
  without: a node whose files are intact
  timeline:
    - {at: 18s, fault: corrupt, target: nodes, file: sorted}
  missed: [errors_max]
