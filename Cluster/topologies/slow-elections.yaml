# Like ha.yaml, without tables and with a ten times longer election timeout. Drill self-tests use it to show why
# fast elections matter.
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
      - name: c2
        port: 8001
        loops: 2
nodeSettings:
  electionMinMs: 5000
  electionMaxMs: 7500
