# The processes of local.yaml without tables or data: for tests and benchmarks.
regions:
  - name: us-east-1
    shards: 6
    replication: 3
    nodes:
      - name: n1
      - name: n2
      - name: n3
    coordinators:
      - name: c1
        port: 8000
        loops: 2
# The nodes share one machine. Balanced leaders would mean smaller batches and a third more CPU per write.
nodeSettings: {balanceLeaders: false}
