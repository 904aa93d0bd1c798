# A firewall rejects all connections around the leader and one coordinator. To the others the leader looks dead, but it
# lives, and answers strong reads as long as its lease lasts.
title: A leader and a coordinator are cut off by a reject
load:
  set: [keys=6]
  duration: 30s
timeline:
  - {at: 4s, fault: partition, reject: true, groups: ["leader,c1", others], duration: 2s}
  - {at: 10s, fault: partition, reject: true, groups: ["leader,c2", others], duration: 2s}
  - {at: 16s, fault: partition, reject: true, groups: ["leader,c1", others], duration: 2s}
  - {at: 22s, fault: partition, reject: true, groups: ["leader,c2", others], duration: 2s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 4000
  converged_within_s: 20
selftest:
  without: a side with a majority
  timeline:
    - {at: 4s, fault: partition, reject: true, groups: ["n1,c1", "n2,c2", n3], duration: 8s}
  missed: [unavailable_ms_max]
