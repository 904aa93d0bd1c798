extension BuiltInTopologies {
  static let globalHA = """
    # Two regions. The first survives the loss of a node and keeps receiving changes from the second.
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
        shards: 2
        replication: 1
        nodes:
          - name: eu-n1
        coordinators:
          - name: eu-c1
            port: 8001
            loops: 1

    """
}
