/// Servers of the mirror that change places.
extension BuiltInDrills {
  static let postgresFailover = """
    # The standby is cut off, the primary dies, and the standby is promoted. It lacks commits that were confirmed to the
    # sink. The sink resumes from the new server's checkpoint. If no commits are missing, the drill has no verdict.
    title: A standby that lacks commits takes PostgreSQL's place
    topology: standby
    load:
      workload: ris-day
      set: [patients=200, readsPerMonth=2000000]
      duration: 40s
    timeline:
      - {at: 6s, fault: detach, target: standby}
      - {at: 12s, fault: kill, target: postgres}
      - {at: 14s, fault: promote, target: standby}
      - {at: 24s, fault: start, target: postgres}
    expect:
      lost_acknowledged_writes: 0
      errors_max: 0
      converged_within_s: 20
      sink_equal: true
    selftest:
      without: a standby that takes the place
      timeline:
        - {at: 6s, fault: detach, target: standby}
        - {at: 12s, fault: kill, target: postgres}
      missed: [converged_within_s, sink_equal]

    """
}
