# The holder goes on running, but its calls hang until another instance has taken over. Then they arrive.
title: The holder of a lease is cut off
topology: bare
instances: 2
timeline:
  - {at: 1s, fault: partition, groups: [holder, others], until: takeover, duration: 65s}
expect:
  stall_ms_max: 60000
