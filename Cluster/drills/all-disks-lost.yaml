# Every node dies and loses its files. A new cluster is started and filled from the archive. It may lack the last ten
# seconds, but it must show one moment of the known history.
title: Every disk is lost, and the cluster is restored from its archive
load:
  set: [keys=24]
  duration: 40s
  operations_min: 4000
timeline:
  - {at: 16s, fault: lose-disks}
expect:
  restored_equal: true
  # Ten seconds of the ledger.
  lost_acknowledged_writes: 2000
  errors_max: 50%
  converged_within_s: 20
selftest:
  without: point-in-time recovery
  backup_only: true
  missed: [restored_equal]
