# The holder stands still between taking its lease and writing, until another instance has taken over. Then its write arrives.
title: The holder of a lease is paused
topology: bare
instances: 2
timeline:
  - {at: 1s, fault: pause, target: holder, until: takeover, duration: 65s}
expect:
  stall_ms_max: 60000
