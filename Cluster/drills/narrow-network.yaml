# Each process may send only 20 Mbit/s, and the load puts items of 20 KB. That fits, so leaders stay and no request fails.
title: The network is narrow
load:
  workload: put
  set: [records=100, fieldBytes=20000]
  rate: 25
  duration: 20s
timeline:
  - {at: 6s, fault: rate, groups: [n1, n2, n3, c1, c2], mbit: 20, duration: 8s}
expect:
  lost_acknowledged_writes: 0
  errors_max: 0
  p99_ms_max: 500
  converged_within_s: 20
selftest:
  without: a rate that carries the load
  timeline:
    - {at: 6s, fault: rate, groups: [n1, n2, n3, c1, c2], mbit: 1, duration: 8s}
  missed: [errors_max, p99_ms_max]
