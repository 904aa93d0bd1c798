/// The topology files of `Cluster/topologies`, so that their names work wherever the binary is; a test keeps them equal.
public enum BuiltInTopologies {
  public static let names = [
    "bare", "compact", "department", "department-ha", "global", "global-ha", "global-mirror", "global-small", "ha",
    "local", "one-copy", "secure", "slow-elections", "small-logs", "standby", "two-zones", "zones",
  ]

  /// The file's text; nil for a name that is not built in.
  public static func text(_ name: String) -> String? {
    switch name {
    case "bare": bare
    case "compact": compact
    case "department": department
    case "department-ha": departmentHA
    case "global": global
    case "global-ha": globalHA
    case "global-mirror": globalMirror
    case "global-small": globalSmall
    case "ha": ha
    case "local": local
    case "one-copy": oneCopy
    case "secure": secure
    case "slow-elections": slowElections
    case "small-logs": smallLogs
    case "standby": standby
    case "two-zones": twoZones
    case "zones": zones
    default: nil
    }
  }

  private static let bare = """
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

    """

  private static let compact: String = """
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

    """

  private static let globalSmall = """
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

    """

  private static let oneCopy = """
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

    """

  private static let slowElections = """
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

    """

  private static let smallLogs = """
    # As ha.yaml without tables, and with log files as small as they can be, so that a node soon needs new ones: for drills
    # of full disks.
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
      journalSegmentBytes: 4194304
      journalBytesMax: 16777216

    """

  private static let global = """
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

    """

  static let local = """
    # A cluster for one machine: three nodes, one coordinator, and a radiology department of synthetic patients, mirrored to
    # PostgreSQL.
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


    """ + patients + mirror

  private static let globalMirror = """
    # Two regions. The first has three nodes and mirrors its table to PostgreSQL, so every consumer of a table's changes
    # can run here. One endpoint serves both regions. A request goes to the region that it is signed for.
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


    """ + patients + mirror

  /// What follows the table.
  static let mirror = """

    # The cluster's own PostgreSQL, stored in the cluster's folder, and the sink that mirrors the table to it.
    postgres:
      name: postgres
    sink:
      name: sink
      table: ris-patient-tracking
      mapping: ris

    """

  static let ha = """
    # Like local.yaml, with two coordinators. Clients that know both endpoints fail over if one dies.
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


    """ + patients

  /// The tables and data of every topology that has some.
  private static let patients = """
    # Each is a CreateTable request.
    tables:
      - TableName: ris-patient-tracking
        BillingMode: PAY_PER_REQUEST
        AttributeDefinitions:
          - {AttributeName: PK, AttributeType: S}
          - {AttributeName: SK, AttributeType: S}
          - {AttributeName: GSI1PK, AttributeType: S}
          - {AttributeName: GSI1SK, AttributeType: S}
          - {AttributeName: GSI2PK, AttributeType: S}
          - {AttributeName: GSI2SK, AttributeType: S}
        KeySchema:
          - {AttributeName: PK, KeyType: HASH}
          - {AttributeName: SK, KeyType: RANGE}
        GlobalSecondaryIndexes:
          - IndexName: GSI1-StatusBoard
            KeySchema:
              - {AttributeName: GSI1PK, KeyType: HASH}
              - {AttributeName: GSI1SK, KeyType: RANGE}
            Projection: {ProjectionType: ALL}
          - IndexName: GSI2-ModalitySchedule
            KeySchema:
              - {AttributeName: GSI2PK, KeyType: HASH}
              - {AttributeName: GSI2SK, KeyType: RANGE}
            Projection: {ProjectionType: ALL}
        StreamSpecification:
          StreamEnabled: true
          StreamViewType: NEW_AND_OLD_IMAGES

    # Loaded once, with dates around the day of the first start.
    sampleData:
      table: ris-patient-tracking
      seed: 1
      patients: 200

    """
}
