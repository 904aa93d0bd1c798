# Each patient has an order by HL7, images, a report, its PDF, its codes, a chart in FHIR and a bill in PostgreSQL.
# Some reports are corrected. FHIR transactions of hundreds of entries run beside them. Every process is killed.
title: Patients go from order to bill, while nodes, services and PostgreSQL are killed
topology: journeys
load:
  set: [keys=8]
  rate: 30
  duration: 120s
timeline:
  - {at: 12s, fault: kill, target: [fhir, leader], duration: 4s}
  - {at: 22s, fault: kill, target: documents, duration: 3s}
  - {at: 32s, fault: kill, target: [n1, gateway], duration: 2s}
  - {at: 42s, fault: kill, target: fhir, duration: 2s}
  - {at: 52s, fault: kill, target: postgres, duration: 2s}
  - {at: 62s, fault: kill, target: [n2, imaging], duration: 2s}
  - {at: 72s, fault: kill, target: [fhir, filing], duration: 2s}
  - {at: 82s, fault: kill, target: [n3, sink], duration: 2s}
  - {at: 92s, fault: kill, target: [c1, documents], duration: 2s}
  - {at: 102s, fault: kill, target: [fhir, postgres], duration: 2s}
  - {at: 112s, fault: kill, target: fhir, duration: 2s}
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
  without: disks that keep what they say is synced, and ids that stay the same in a repeat
  renumber_repeats: true
  timeline:
    - {at: 40s, fault: corrupt, target: nodes, file: tail}
    - {at: 80s, fault: corrupt, target: nodes, file: tail}
  missed: [studies_counted_once, journeys_complete, charged_once, bundles_atomic]
