internal import Glibc
internal import Items
internal import OS
internal import Topology

extension LocalCommand {
  static let folderName = "gantry-local.d"

  /// The cluster's folder inside `-dbPath`.
  func lastingFolder() throws(CommandError) -> DataFolder {
    let parent = dbPath ?? "."
    let path = "\(parent)/\(Self.folderName)"
    try Files.makeFolder(parent)
    guard Files.exists(path) || access("\(parent)/", W_OK | X_OK) == 0 else {
      throw CommandError(
        "\(parent) is not a folder in which user \(geteuid()) can write; change its owner, or take another -dbPath or -inMemory"
      )
    }
    let state = try Files.exists(path) ? ClusterState.load(DataFolder(existing: path)) : nil
    if let state, (state.processes.count > 2) != faults {
      throw CommandError(
        "the data in \(path) was made \(faults ? "without" : "with") --faults, and its number of copies is fixed; "
          + "start it that way, or take another -dbPath or -inMemory")
    }
    return try DataFolder(making: path)
  }

  static func topologyPath(in folder: DataFolder) -> String { "\(folder.path)/topology.yaml" }

  static func inUse(_ folder: DataFolder) -> CommandError {
    CommandError("another Gantry uses \(folder.path); stop it, or take another -dbPath or -inMemory")
  }

  /// The file stays in the folder, where the `cluster` commands look for it.
  func writeTopology(in folder: DataFolder) throws -> Topology {
    let text = """
      # gantry local writes this file at each start.
      regions:
        - name: us-east-1
          shards: 1
          replication: \(faults ? 3 : 1)
          nodes: [{name: n1}\(faults ? ", {name: n2}, {name: n3}" : "")]
          coordinators:
            - name: c1
              port: \(port)
              loops: 1
              allowedHosts: ["0.0.0.0"]
              timeToLiveIntervalMs: 0
              corsOrigins: \(JSONValue.array(origins.map { .text($0) }).compact)
      imitateLocal: true
      localUsers: all
      accessKeys: \(sharedDb ? "shared" : "separate")
      nodeSettings:
        journalSegmentBytes: 8388608
        balanceLeaders: false
        fixedScanOrder: true
        freshIndexes: \(!faults)
        indexStatusMs: \(delayTransientStatuses ? 5_000 : 0)
      \(kinesisEndpoint.map { "kinesis: {endpoint: \(JSONValue.text($0).compact)}\n" } ?? "")\
      \(s3Endpoint.map { "buckets: {endpoint: \(JSONValue.text($0).compact)}\n" } ?? "")
      """
    let path = Self.topologyPath(in: folder)
    try Files.replace(path, with: text)
    return try Topology.load(path)
  }
}
