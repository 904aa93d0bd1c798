# Each patient has an order by HL7, images, a report, its PDF, its codes, a chart in FHIR and a bill in PostgreSQL.
# Some reports are corrected. FHIR transactions of hundreds of entries run beside them. Every process is killed.
title: Patients go from order to bill, while nodes, services and PostgreSQL are killed
topology: journeys
load:
  set: [keys=8]
  rate: 30
  duration: 90s
timeline:
  - {at: 8s, fault: kill, target: [fhir, leader], duration: 4s}
  - {at: 15s, fault: kill, target: documents, duration: 3s}
  - {at: 22s, fault: kill, target: [n1, gateway], duration: 2s}
  - {at: 29s, fault: kill, target: fhir, duration: 2s}
  - {at: 36s, fault: kill, target: postgres, duration: 2s}
  - {at: 45s, fault: kill, target: [n2, imaging], duration: 2s}
  - {at: 52s, fault: kill, target: [fhir, filing], duration: 2s}
  - {at: 59s, fault: kill, target: [n3, sink], duration: 2s}
  - {at: 66s, fault: kill, target: [c1, documents], duration: 2s}
  - {at: 73s, fault: kill, target: [fhir, postgres], duration: 2s}
  - {at: 83s, fault: kill, target: fhir, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  lost_instances: 0
  studies_counted_once: true
  journeys_complete: true
  charged_once: true
  bundles_atomic: true
  unavailable_ms_max: 10000
  converged_within_s: 30
selftest:
  without: disks that keep what they say is synced, and UIDs that stay the same in a repeat
  renumber_repeats: true
  timeline:
    - {at: 40s, fault: corrupt, target: nodes, file: tail}
    - {at: 75s, fault: corrupt, target: nodes, file: tail}
  missed: [studies_counted_once, journeys_complete, charged_once, bundles_atomic]
