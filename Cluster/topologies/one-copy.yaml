# Like ha.yaml, without tables and with one replica per shard. If a node dies, a third of the items are unavailable.
# Drill self-tests use it to show why replicas matter.
regions:
  - name: us-east-1
    shards: 6
    replication: 1
    nodes:
      - name: n1
      - name: n2
      - name: n3
    coordinators:
      - name: c1
        port: 8000
        loops: 2
      - name: c2
        port: 8001
        loops: 2
