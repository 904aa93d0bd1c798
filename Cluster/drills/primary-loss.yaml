# A client commits by direct SQL. The primary is killed, and its successor is cut off from the other servers and etcd.
# The client still reaches the cut one, which must acknowledge nothing. Each fault must lead to a failover.
title: PostgreSQL's primary is killed, and the next one is cut off
topology: multi-az
load:
  workload: ris-day
  set: [patients=20, readsPerMonth=2000000]
  rate: 10
  duration: 125s
  answer_within: 3s
timeline:
  - {at: 4s, fault: kill, target: primary, duration: 40s}
  - {at: 75s, fault: partition, groups: [primary, others], duration: 40s}
expect:
  lost_acknowledged_writes: 0
  lost_commits: 0
  commit_gap_ms_max: 60000
  errors_max: 0
  converged_within_s: 60
  sink_equal: true
selftest:
  without: synchronous commits
  local_commits: true
  missed: [lost_commits]
