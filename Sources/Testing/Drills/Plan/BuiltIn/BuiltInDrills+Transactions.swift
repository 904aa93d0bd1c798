/// Transactions during crashes and upgrades.
extension BuiltInDrills {
  static let releaseUpgrade: String = """
    # The binary named by --earlier-release starts the cluster. Each restart upgrades a process: first the coordinators,
    # then the nodes. Clients notice nothing, and transactions wait for the last node.
    title: A cluster is upgraded from an earlier release
    upgrade: true
    load:
      set: [keys=24]
      duration: 40s
    timeline:
      - {at: 3s, fault: restart, target: coordinators}
      - {at: 10s, fault: restart, target: n1}
      - {at: 17s, fault: restart, target: n2}
      - {at: 24s, fault: restart, target: n3}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      transactions_after_upgrade: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: the upgrade of the last node
      timeline:
        - {at: 3s, fault: restart, target: coordinators}
        - {at: 10s, fault: restart, target: "n1,n2"}
      missed: [transactions_after_upgrade]

    """

  static let transactionCoordinatorKill: String = """
    # Coordinators die between the rounds of transactions. The shards must finish or abort these by themselves, while
    # clients repeat them under the same token. A small delay keeps several transactions under way at each kill.
    title: Coordinators are killed during transactions
    load:
      workload: transfer
      set: [groups=10]
      duration: 28s
      answer_within: 3s
    timeline:
      - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 2ms, duration: 24s}
      - {at: 4s, fault: kill, target: c1, duration: 2s}
      - {at: 9s, fault: kill, target: c2, duration: 2s}
      - {at: 14s, fault: kill, target: c1, duration: 2s}
      - {at: 19s, fault: kill, target: c2, duration: 2s}
    expect:
      lost_acknowledged_writes: 0
      serializable: true
      locked_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: client tokens
      # A longer delay and fewer conflicts: some transactions commit and lose their answers.
      set: [tokens=false, groups=200]
      timeline:
        - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 15ms, duration: 24s}
        - {at: 4s, fault: kill, target: c1, duration: 2s}
        - {at: 9s, fault: kill, target: c2, duration: 2s}
        - {at: 14s, fault: kill, target: c1, duration: 2s}
        - {at: 19s, fault: kill, target: c2, duration: 2s}
      missed: [serializable]

    """

  static let transactionLeaderKill: String = """
    # Leaders die while transactions hold locks in their shards. The next leaders must finish or abort each of them.
    # A small delay keeps several transactions under way at each kill.
    title: Leaders are killed during transactions
    load:
      workload: transfer
      set: [groups=10]
      duration: 28s
      answer_within: 3s
    timeline:
      - {at: 1s, fault: delay, groups: [coordinators, nodes], delay: 2ms, duration: 24s}
      - {at: 4s, fault: kill, target: leader, duration: 2s}
      - {at: 9s, fault: kill, target: leader, duration: 2s}
      - {at: 14s, fault: kill, target: leader, duration: 2s}
      - {at: 19s, fault: kill, target: leader, duration: 2s}
    expect:
      lost_acknowledged_writes: 0
      serializable: true
      locked_ms_max: 1000
      errors_max: 0
      converged_within_s: 20
    selftest:
      without: the copies that could lead instead
      topology: one-copy
      missed: [locked_ms_max]

    """
}
