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
