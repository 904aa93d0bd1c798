# Documents are put, overwritten and uploaded in parts, and rules move them to the archive within ten seconds.
# Each acknowledged one must read back byte for byte. A write without an answer may show the old or the new bytes.
title: Documents are uploaded and moved, while their service and the nodes are killed
topology: short-days
load:
  set: [keys=8]
  rate: 30
  duration: 60s
timeline:
  - {at: 6s, fault: kill, target: documents, duration: 1s}
  - {at: 10s, fault: kill, target: documents, duration: 1s}
  - {at: 14s, fault: kill, target: n1, duration: 2s}
  - {at: 19s, fault: kill, target: documents, duration: 1s}
  - {at: 23s, fault: kill, target: c1, duration: 1s}
  - {at: 28s, fault: kill, target: documents, duration: 1s}
  - {at: 32s, fault: kill, target: [documents, n2], duration: 1s}
  - {at: 37s, fault: kill, target: documents, duration: 1s}
  - {at: 41s, fault: kill, target: [n1, n2, n3], duration: 1s}
  - {at: 50s, fault: kill, target: documents, duration: 1s}
  - {at: 54s, fault: kill, target: documents, duration: 1s}
expect:
  lost_acknowledged_writes: 0
  documents_intact: true
  unavailable_ms_max: 10000
  converged_within_s: 30
selftest:
  without: disks that keep what they say is synced
  timeline:
    - {at: 20s, fault: corrupt, target: nodes, file: tail}
    - {at: 45s, fault: corrupt, target: nodes, file: tail}
  missed: [documents_intact]
