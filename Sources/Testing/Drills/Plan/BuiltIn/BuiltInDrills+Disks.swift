/// Disks and clocks.
extension BuiltInDrills {
  static let clockSkew = """
    # The leader's wall clock is ten minutes ahead and a coordinator's ten minutes behind. Then a leader dies. Leases
    # use the time since boot, so no read may be stale.
    title: Clocks disagree
    load:
      set: [keys=24]
      duration: 25s
    timeline:
      - {at: 4s, fault: clock, target: leader, offset: 10m, duration: 10s}
      - {at: 5s, fault: clock, target: c1, offset: -10m, duration: 8s}
      - {at: 8s, fault: kill, target: leader, duration: 3s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: the copies that could lead instead
      topology: one-copy
      missed: [unavailable_ms_max]

    """

  static let sortedFileCorruption: String = """
    # Blocks of a node's sorted files change while it is down. Small log files force the flushes that write such files.
    title: Sorted files are corrupted
    topology: small-logs
    load:
      workload: ycsb-a
      set: [records=8000, fields=1, fieldBytes=8000, distribution=uniform]
      rate: 300
      duration: 30s
    timeline:
      - {at: 18s, fault: corrupt, target: follower, file: sorted}
    expect:
      lost_acknowledged_writes: 0
      errors_max: 0
      converged_within_s: 30
    selftest:
      without: a node whose files are intact
      timeline:
        - {at: 18s, fault: corrupt, target: nodes, file: sorted}
      missed: [errors_max]

    """

  static let databaseCorruption = """
    # Pages of a shard database change while the node is down. Checksums find them; no read may show them.
    title: A database is corrupted
    load:
      set: [keys=24]
      duration: 30s
    timeline:
      - {at: 4s, fault: corrupt, target: follower, file: database}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: replicas to repair the damaged one from
      topology: one-copy
      missed: [lost_acknowledged_writes, converged_within_s]

    """

  static let fullDisk = """
    # The leader's disk fills up. The node transfers leadership before its log runs out of space, and follows while
    # space remains. Small log files and large items make this happen quickly.
    title: A leader's disk is full
    topology: small-logs
    load:
      workload: put
      set: [records=5000, fieldBytes=6000]
      duration: 30s
      operations_min: 3000
    timeline:
      - {at: 4s, fault: full-disk, target: leader, duration: 14s}
    expect:
      lost_acknowledged_writes: 0
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: a majority of disks that have room
      timeline:
        - {at: 4s, fault: full-disk, target: nodes, duration: 14s}
      missed: [errors_max]

    """

  static let logCorruption = """
    # Bytes in the middle of the log change while the node is down. The node must detect this, discard the data that it
    # cannot verify, and copy its shards from the others under new replica ids.
    title: A log is corrupted
    load:
      set: [keys=24]
      duration: 30s
    timeline:
      - {at: 4s, fault: corrupt, target: follower, file: log}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: replicas to repair the damaged one from
      topology: one-copy
      missed: [lost_acknowledged_writes, converged_within_s]

    """

  static let nodeWiped = """
    # A machine is replaced: the node starts with no files and must not vote under its old identity.
    title: A node loses its disk
    load:
      set: [keys=24]
      duration: 30s
    timeline:
      - {at: 4s, fault: wipe, target: leader}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: replicas to rebuild the lost one from
      topology: one-copy
      missed: [lost_acknowledged_writes, converged_within_s]

    """

  static let slowDisk = """
    # Each sync of the leader takes a tenth of a second longer. A majority of quick disks is enough for a write.
    title: A leader's disk is slow
    load:
      set: [keys=24]
      duration: 25s
    timeline:
      - {at: 4s, fault: slow-disk, target: leader, delay: 100ms, duration: 8s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: a majority of quick disks
      timeline:
        - {at: 4s, fault: slow-disk, target: nodes, delay: 1500ms, duration: 8s}
      missed: [unavailable_ms_max]

    """
}
