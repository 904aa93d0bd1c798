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
