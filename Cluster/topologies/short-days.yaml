# Three nodes and the document service, whose lifecycle rules see ten days a second: for drills.
regions:
  - name: us-east-1
    shards: 3
    replication: 3
    nodes:
      - name: n1
      - name: n2
      - name: n3
    coordinators:
      - name: c1
        port: 8000
        loops: 1

# Without a backup, no second copy can hide a lost byte.
documents: {daySeconds: 0.1, keepDeletedSeconds: 1, backup: false}
