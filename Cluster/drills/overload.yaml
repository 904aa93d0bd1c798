# Clients put and read items of 390 KB faster than the cluster can serve them. It throttles their table, keeps its
# leaders, and goes on serving the load's table. The drill is invalid if no call of the flood was throttled.
title: Another table is flooded
topology: bare
load:
  set: [keys=24]
  rate: 100
  duration: 20s
timeline:
  - {at: 4s, fault: flood, clients: 256, duration: 10s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 2000
  errors_max: 0
  converged_within_s: 20
  elections_max: 0
selftest:
  without: a leader that keeps running
  timeline:
    - {at: 4s, fault: flood, clients: 256, duration: 10s}
    - {at: 8s, fault: pause, target: leader, duration: 4s}
  missed: [elections_max]
