# Two regions are partitioned while both take writes. Each keeps serving, and they converge after the heal.
title: Regions are cut apart
topology: global-small
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: partition, groups: [us-east-1, eu-west-1], duration: 10s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 500
  errors_max: 0
  converged_within_s: 20
  regions_equal: true
selftest:
  without: links that heal
  timeline:
    - {at: 4s, fault: partition, groups: [us-east-1, eu-west-1]}
  missed: [regions_equal]
