/// Leaders that another region depends on.
extension BuiltInDrills {
  static let regionLeaderKill = """
    # The node that leads most shards of a region dies while both regions take writes. It stays down so long that the
    # other region must find the new leaders to deliver its changes in time.
    title: A leader dies that another region sends changes to
    topology: global-ha
    load:
      set: [keys=24]
      rate: 200
      duration: 25s
    timeline:
      - {at: 4s, fault: kill, target: leader, duration: 15s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
      regions_equal: true
      replicated_ms_max: 5000
    selftest:
      without: the copies that could lead instead
      timeline:
        - {at: 4s, fault: kill, target: "us-n1,us-n2", duration: 10s}
      missed: [replicated_ms_max]

    """
}
