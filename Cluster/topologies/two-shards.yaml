# Like ha.yaml, without tables and with two shards: for drills that split them.
regions:
  - name: us-east-1
    shards: 2
    replication: 3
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
