# The holder dies without releasing its lease. Another instance must take over.
title: The holder of a lease is killed
topology: bare
instances: 2
timeline:
  - {at: 1s, fault: kill, target: holder, until: takeover, duration: 65s}
expect:
  stall_ms_max: 60000
