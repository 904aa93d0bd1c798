# One node with one shard, which creates and deletes tables quickly. `gantry explore` uses it.
regions:
  - name: us-east-1
    shards: 1
    replication: 1
    nodes:
      - name: n1
    coordinators:
      - name: c1
        port: 8000
        loops: 1
nodeSettings: {journalSegmentBytes: 8388608}
