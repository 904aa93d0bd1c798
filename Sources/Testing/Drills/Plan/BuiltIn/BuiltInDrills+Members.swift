/// Nodes that come and go.
extension BuiltInDrills {
  static let nodeAdded = """
    # A node is added under load, and the leader is killed while replicas move to the new node.
    title: A node is added
    load:
      # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
      set: [keys=60, eventualReads=0.5]
      rate: 1300
      duration: 35s
    timeline:
      - {at: 4s, fault: add, target: n4}
      - {at: 5s, fault: kill, target: leader, duration: 2s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 30
    selftest:
      without: nodes that survive when one is killed
      timeline:
        - {at: 5s, fault: kill, target: nodes, duration: 2s}
      missed: [unavailable_ms_max]

    """

  static let nodeDrained = """
    # A node is added. Then the node that leads most shards is drained: its replicas move away, and it is removed.
    title: A node is drained
    load:
      # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
      set: [keys=60, eventualReads=0.5]
      rate: 1300
      duration: 40s
    timeline:
      - {at: 3s, fault: add, target: n4}
      - {at: 14s, fault: drain, target: leader}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 30
    selftest:
      without: other copies of the node's data
      timeline:
        - {at: 14s, fault: stop, target: "n1,n2", duration: 4s}
      missed: [unavailable_ms_max]

    """

  static let nodeReplaced = """
    # A node dies for good and is replaced. Then a second node dies, so the majority depends on the new node.
    title: A dead node is replaced
    load:
      # Seven of ten are writes; with the ledger these are more than 1,000 a second. Followers answer half of the reads.
      set: [keys=60, eventualReads=0.5]
      rate: 1300
      duration: 40s
    timeline:
      - {at: 3s, fault: kill, target: n1}
      - {at: 5s, fault: replace, target: n1}
      - {at: 25s, fault: kill, target: n2, duration: 4s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      converged_within_s: 30
    selftest:
      without: a replacement for the dead node
      timeline:
        - {at: 3s, fault: kill, target: n1, duration: 30s}
        - {at: 25s, fault: kill, target: n2, duration: 4s}
      missed: [unavailable_ms_max]

    """
}
