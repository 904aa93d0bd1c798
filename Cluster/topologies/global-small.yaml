# The smallest multi-region cluster: two regions, each with one node and one coordinator. One endpoint serves both.
# A request goes to the region that it is signed for.
regions:
  - name: us-east-1
    shards: 2
    replication: 1
    nodes:
      - name: us-n1
    coordinators:
      - name: us-c1
        port: 8000
        loops: 1
  - name: eu-west-1
    shards: 2
    replication: 1
    nodes:
      - name: eu-n1
    coordinators:
      - name: eu-c1
        port: 8001
        loops: 1
