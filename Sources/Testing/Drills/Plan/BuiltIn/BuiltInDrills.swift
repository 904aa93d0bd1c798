/// The files of `Cluster/drills`, so that their names work wherever the binary is; a test keeps them equal.
public enum BuiltInDrills {
  public static let names = texts.map(\.name)
  /// Those of `Cluster/drills/applications`. They have no load, and run only around a command.
  public static let applicationNames: [String] = applicationTexts.map(\.name)

  /// The file's text; nil for a name that is not built in.
  public static func text(_ name: String) -> String? { (texts + applicationTexts).first { $0.name == name }?.text }

  private static let texts: [(name: String, text: String)] = [
    ("all-disks-lost", allDisksLost),
    ("clock-jump", clockJump),
    ("clock-skew", clockSkew),
    ("coordinator-kill", coordinatorKill),
    ("database-corruption", databaseCorruption),
    ("department", department),
    ("follower-kill", followerKill),
    ("full-disk", fullDisk),
    ("heavy-scan", heavyScan),
    ("host-cut", hostCut),
    ("leader-flap", leaderFlap),
    ("leader-kill", leaderKill),
    ("leader-partition", leaderPartition),
    ("leader-pause", leaderPause),
    ("leader-stop", leaderStop),
    ("log-corruption", logCorruption),
    ("lossy-network", lossyNetwork),
    ("minority-partition", minorityPartition),
    ("node-added", nodeAdded),
    ("node-drained", nodeDrained),
    ("node-replaced", nodeReplaced),
    ("node-wiped", nodeWiped),
    ("one-way-link", oneWayLink),
    ("postgres-failover", postgresFailover),
    ("postgres-kill", postgresKill),
    ("power-cut", powerCut),
    ("region-cut", regionCut),
    ("region-kill", regionKill),
    ("region-leader-kill", regionLeaderKill),
    ("release-upgrade", releaseUpgrade),
    ("restore", restore),
    ("rolling-restart", rollingRestart),
    ("secrets-rotation", secretsRotation),
    ("sink-kill", sinkKill),
    ("slow-disk", slowDisk),
    ("slow-network", slowNetwork),
    ("sorted-file-corruption", sortedFileCorruption),
    ("transaction-coordinator-kill", transactionCoordinatorKill),
    ("transaction-leader-kill", transactionLeaderKill),
    ("zone-cut", zoneCut),
  ]
}
