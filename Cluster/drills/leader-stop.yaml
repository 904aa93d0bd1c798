# The node gets SIGTERM, as from systemd, and transfers leadership before it exits.
title: A leader is stopped gracefully
load:
  set: [keys=24]
  duration: 20s
timeline:
  - {at: 4s, fault: stop, target: leader, duration: 6s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 500
  errors_max: 0
  converged_within_s: 20
selftest:
  without: anybody to hand over to
  topology: one-copy
  missed: [unavailable_ms_max]
