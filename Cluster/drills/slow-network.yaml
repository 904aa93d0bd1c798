# Every message between two processes takes 20 ms, as between cities. Leaders stay, and everything takes longer.
title: The network is slow
load:
  set: [keys=24]
  rate: 100
  duration: 25s
timeline:
  - {at: 4s, fault: delay, groups: [n1, n2, n3, c1, c2], delay: 20ms, jitter: 5ms, duration: 8s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  p99_ms_max: 500
  converged_within_s: 20
selftest:
  without: a delay below the election timeout
  timeline:
    - {at: 4s, fault: delay, groups: [n1, n2, n3, c1, c2], delay: 2s, duration: 8s}
  missed: [unavailable_ms_max, p99_ms_max]
