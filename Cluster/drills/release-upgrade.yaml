# The binary named by --earlier-release starts the cluster. Each restart upgrades a process: first the coordinators,
# then the nodes. Clients notice nothing.
title: A cluster is upgraded from an earlier release
upgrade: true
load:
  set: [keys=24]
  duration: 40s
timeline:
  - {at: 3s, fault: restart, target: coordinators}
  - {at: 10s, fault: restart, target: n1}
  - {at: 17s, fault: restart, target: n2}
  - {at: 24s, fault: restart, target: n3}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  transactions_after_upgrade: true
  unavailable_ms_max: 1000
  errors_max: 0
  converged_within_s: 20
selftest:
  without: the upgrade of the last node
  timeline:
    - {at: 3s, fault: restart, target: coordinators}
    - {at: 10s, fault: restart, target: "n1,n2"}
  missed: [transactions_after_upgrade]
