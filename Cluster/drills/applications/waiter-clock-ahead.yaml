# An instance that waits for the lease believes that it has expired. This needs libfaketime.
title: The clock of a waiting instance is ahead
topology: bare
instances: 2
timeline:
  - {at: 1s, fault: clock, target: waiter, offset: 2m, duration: 12s}
expect:
  stall_ms_max: 60000
