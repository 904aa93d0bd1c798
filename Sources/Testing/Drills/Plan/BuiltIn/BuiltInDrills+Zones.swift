extension BuiltInDrills {
  static let hostCut: String = """
    # One of five hosts is cut off: the one whose node leads most shards. With --hosts, firewalls drop its packets.
    title: One of five hosts is cut off
    topology: zones
    load:
      set: [keys=24]
      duration: 25s
    timeline:
      - {at: 4s, fault: partition, groups: [leader, others], duration: 6s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 3000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: replicas on the other hosts
      topology: one-copy
      missed: [unavailable_ms_max]

    """

  static let zoneCut: String = """
    # Zone a, with two of the five nodes, is cut off. Every shard must keep a majority in the other two zones.
    title: A whole zone is cut off
    topology: zones
    load:
      set: [keys=24]
      duration: 25s
    timeline:
      - {at: 4s, fault: partition, groups: [a, others], duration: 6s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 3000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: the third zone
      topology: two-zones
      missed: [unavailable_ms_max]

    """
}
