# Three regions, each a cluster of three nodes and a coordinator. One endpoint serves all, by the region that a request
# is signed for.
regions:
  - name: us-east-1
    shards: 3
    replication: 3
    nodes:
      - name: us-n1
      - name: us-n2
      - name: us-n3
    coordinators:
      - name: us-c1
        port: 8000
        loops: 1
  - name: eu-west-1
    shards: 3
    replication: 3
    nodes:
      - name: eu-n1
      - name: eu-n2
      - name: eu-n3
    coordinators:
      - name: eu-c1
        port: 8001
        loops: 1
  - name: ap-southeast-2
    shards: 3
    replication: 3
    nodes:
      - name: ap-n1
      - name: ap-n2
      - name: ap-n3
    coordinators:
      - name: ap-c1
        port: 8002
        loops: 1

# Uncomment to simulate distant regions (the values apply in each direction):
# links:
#   - {between: [us-east-1, eu-west-1, ap-southeast-2], delayMs: 40, jitterMs: 5, lossPercent: 0.1}
