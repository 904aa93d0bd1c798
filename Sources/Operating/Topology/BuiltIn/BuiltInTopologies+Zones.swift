extension BuiltInTopologies {
  static let zones: String = """
    # Five nodes in three zones, without tables. Each shard has one replica in each zone, so any zone may fail.
    regions:
      - name: us-east-1
        shards: 6
        replication: 3
        nodes:
          - {name: n1, zone: a}
          - {name: n2, zone: a}
          - {name: n3, zone: b}
          - {name: n4, zone: b}
          - {name: n5, zone: c}
        coordinators:
          - {name: c1, port: 8000}
          - {name: c2, port: 8001}

    """

  static let twoZones: String = """
    # Like zones.yaml, with two zones only. Zone a holds the majority of most shards, and must not fail.
    # Drill self-tests use it to show why a third zone matters.
    regions:
      - name: us-east-1
        shards: 6
        replication: 3
        nodes:
          - {name: n1, zone: a}
          - {name: n2, zone: a}
          - {name: n3, zone: a}
          - {name: n4, zone: b}
          - {name: n5, zone: b}
        coordinators:
          - {name: c1, port: 8000}
          - {name: c2, port: 8001}

    """
}
