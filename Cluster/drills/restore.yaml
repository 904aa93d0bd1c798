# Writers with a known history fill a table, and somebody deletes all of its items. The table is restored to one second
# before. Every item must be as the history says, with no half transaction.
title: A mass deletion by mistake, and the restore to one second before
load:
  set: [keys=24]
  duration: 16s
timeline:
  - {at: 10s, fault: mass-delete}
expect:
  restored_equal: true
  lost_acknowledged_writes: 0
  linearizable: true
  errors_max: 0
selftest:
  without: point-in-time recovery
  backup_only: true
  missed: [restored_equal]
