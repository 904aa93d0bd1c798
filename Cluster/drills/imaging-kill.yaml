# Orders arrive by HL7, and their studies by STOW-RS. Scanners repeat each instance that got no answer, and some whole
# studies. Each node is killed once, so the index loses its leaders wherever they are.
title: Studies arrive, while imaging, the document service and leaders are killed
topology: scanners
load:
  set: [keys=8]
  rate: 30
  duration: 60s
timeline:
  - {at: 6s, fault: kill, target: [imaging, leader], duration: 1s}
  - {at: 12s, fault: kill, target: n1, duration: 2s}
  - {at: 17s, fault: kill, target: documents, duration: 1s}
  - {at: 22s, fault: kill, target: imaging, duration: 1s}
  - {at: 29s, fault: kill, target: n2, duration: 2s}
  - {at: 35s, fault: kill, target: [imaging, documents], duration: 1s}
  - {at: 41s, fault: kill, target: n3, duration: 2s}
  - {at: 47s, fault: kill, target: [imaging, sink], duration: 1s}
  - {at: 53s, fault: kill, target: imaging, duration: 1s}
expect:
  lost_acknowledged_writes: 0
  lost_instances: 0
  studies_counted_once: true
  charged_once: true
  unavailable_ms_max: 10000
  converged_within_s: 30
selftest:
  without: disks that keep what they say is synced, and UIDs that stay the same in a repeat
  renumber_repeats: true
  timeline:
    - {at: 20s, fault: corrupt, target: nodes, file: tail}
    - {at: 45s, fault: corrupt, target: nodes, file: tail}
  missed: [lost_instances, studies_counted_once, charged_once]
