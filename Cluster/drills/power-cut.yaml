# All nodes die at once and start together: whatever was acknowledged is on their disks.
# Clients see an outage as long as the nodes are down, and errors in it.
title: All nodes are killed at once
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 5s, fault: kill, target: nodes, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 8000
  converged_within_s: 20
selftest:
  without: disks that keep what they say is synced
  # Replicas lose tails of different lengths. A leader that notices this stops, and then nothing can be counted.
  topology: one-copy
  timeline:
    - {at: 5s, fault: corrupt, target: nodes, file: tail}
  missed: [lost_acknowledged_writes, linearizable]
