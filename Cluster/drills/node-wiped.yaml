# A machine is replaced: the node starts with no files and must not vote under its old identity.
title: A node loses its disk
load:
  set: [keys=24]
  duration: 30s
timeline:
  - {at: 4s, fault: wipe, target: leader}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: replicas to rebuild the lost one from
  topology: one-copy
  missed: [lost_acknowledged_writes, converged_within_s]
