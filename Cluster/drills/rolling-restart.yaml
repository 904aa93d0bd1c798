# As in an upgrade, the nodes restart in turn. Each restart waits until the cluster is healthy.
title: Nodes are restarted one by one
load:
  set: [keys=24]
  duration: 40s
timeline:
  - {at: 3s, fault: restart, target: nodes}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: waiting for each node before the next one
  timeline:
    - {at: 3s, fault: stop, target: nodes, duration: 4s}
  missed: [unavailable_ms_max]
