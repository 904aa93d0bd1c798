internal import OS
internal import Restoring

/// Decides whether a restore begins anew or goes on with an interrupted one, and to which time.
struct RestoreCourse {
  enum Nodes {
    case serving
    /// The cluster is down, and every shard has its majority.
    case stopped
    /// They are lost, do not answer, or were given up with `--discard-nodes`.
    case unusable
  }

  private let nodes: Nodes
  let unfinished: UnfinishedRestore?
  /// Whether it keeps the nodes that an interrupted restore has begun to fill.
  private let resumes: Bool
  /// Nil: as late as possible.
  let time: BackupTime?

  /// A restore that goes on keeps its time. Otherwise its stores would show different moments.
  init(_ restore: ClusterRestore, nodes: Nodes, surveys: [ArchiveSurvey]) throws(CommandError) {
    if nodes == .serving, surveys.contains(where: { $0.doubt != nil && $0.holdsData }) {
      throw .refusal(
        "this cluster's tables would hide those in the other archive", "To replace them, add --discard-nodes.")
    }
    self.nodes = nodes
    unfinished = surveys.compactMap(\.unfinished).first
    resumes = unfinished?.step == .filling && nodes != .unusable
    let asked = restore.recovery.time
    guard let unfinished, !restore.waivers.names.contains(ArchiveAdmission.Waivers.restore) else {
      time = asked
      return
    }
    let earlier = unfinished.timeMs.map { BackupTime(milliseconds: $0) }
    if resumes, asked != nil, asked != earlier {
      throw .refusal(
        "a restore to another time is not finished",
        "To finish it, leave out --time. To begin anew, add --discard-nodes.")
    }
    if !resumes, asked == nil, earlier != nil {
      throw .refusal(
        "a restore to an earlier time is not finished, so the archive's newest tables may not fit each other",
        "To finish it, add:\(unfinished.timeFlag)", "To take the newest tables all the same, add: --without restore")
    }
    time = resumes ? earlier : asked
  }

  var takesAllStoresBack: Bool { time != nil && nodes == .unusable }

  /// Throws if `--time` would change nothing.
  func emptiesNodes(needsPostgres: Bool) throws(CommandError) -> Bool {
    if resumes { return false }
    switch nodes {
    case .unusable: return true
    // The cluster cannot start without PostgreSQL's data, but its nodes need no restore.
    case .stopped: return !needsPostgres
    case .serving:
      guard time != nil, !needsPostgres else { return false }
      throw .refusal(
        "the cluster serves its tables, so --time would not change them",
        "To take all stores back to that time, add --discard-nodes. Their present data stays on disk.",
        "To get one table as it was, see: gantry backup restore --help")
    }
  }
}
