# Bytes in the middle of the log change while the node is down. The node must detect this, discard the data that it
# cannot verify, and copy its shards from the others under new replica ids.
title: A log is corrupted
load:
  set: [keys=24]
  duration: 30s
timeline:
  - {at: 4s, fault: corrupt, target: follower, file: log}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: replicas to repair the damaged one from
  topology: one-copy
  missed: [lost_acknowledged_writes, converged_within_s]
