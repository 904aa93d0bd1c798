# The link between a coordinator and a leader passes small messages and loses large ones, as with a wrong MTU. Puts of
# 4 KB must go through another node, and must not return to that link.
title: A link loses large messages
load:
  workload: put
  set: [records=100, fieldBytes=4000]
  rate: 100
  # Clients that know the second coordinator would move there, and hide the fault.
  endpoints: 1
  answer_within: 5s
  duration: 36s
timeline:
  - {at: 4s, fault: large-loss, groups: [c1, leader], above_bytes: 1400, duration: 28s}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  # Only the first seconds are slow, until the detour is found.
  assert: [p90<250ms]
  converged_within_s: 20
selftest:
  without: a path through another node
  timeline:
    - {at: 4s, fault: large-loss, groups: [c1, nodes], above_bytes: 1400, duration: 12s}
  missed: [errors_max]
