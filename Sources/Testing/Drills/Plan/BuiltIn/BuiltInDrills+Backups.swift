extension BuiltInDrills {
  static let restore: String = """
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

    """

  static let allDisksLost: String = """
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

    """
}
