# The processes of bare.yaml, set for the most writes on one machine with few cores: for benchmarks.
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
        loops: 1
# One node that leads all shards sends fewer and larger messages. The leaders have moved there some 15 s after the start.
# A longer pause lets more writes share a sync.
nodeSettings: {gatherLeaders: true, appendPauseUs: 2000}
