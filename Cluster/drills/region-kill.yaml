# All processes of the second region die at once. Clients of the first region notice nothing. Their writes are
# replicated when the second region is back. Around a command, this built-in drill kills active-region instead.
title: A region is killed
topology: global-small
load:
  set: [keys=24]
  duration: 25s
timeline:
  - {at: 4s, fault: kill, target: eu-west-1, duration: 8s}
expect:
  lost_acknowledged_writes: 0
  linearizable: true
  unavailable_ms_max: 500
  errors_max: 0
  converged_within_s: 20
  regions_equal: true
selftest:
  without: a region that comes back
  timeline:
    - {at: 4s, fault: kill, target: eu-west-1}
  missed: [converged_within_s, regions_equal]
