# The leader's disk fills up. The node transfers leadership before its log runs out of space, and follows while
# space remains. Small log files and large items make this happen quickly.
title: A leader's disk is full
topology: small-logs
load:
  workload: put
  set: [records=5000, fieldBytes=6000]
  duration: 30s
  operations_min: 3000
timeline:
  - {at: 4s, fault: full-disk, target: leader, duration: 14s}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  converged_within_s: 20
selftest:
  without: a majority of disks that have room
  timeline:
    - {at: 4s, fault: full-disk, target: nodes, duration: 14s}
  missed: [errors_max]
