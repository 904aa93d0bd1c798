internal import Client
internal import Load
internal import Losses
internal import Supervisor

/// What a drill would destroy in a cluster or at an endpoint that is not its own.
struct DrillLosses {
  static let advice = "Run the drill without --data, on a cluster of its own"

  let drill: Drill

  func ofLoad(at endpoints: [Endpoint], _ region: String) async throws -> [Loss] {
    guard !drill.hasCommand else { return [] }
    return try await DrillCourse.plan(of: drill, endpoints, region).losses(prepares: true, unnamed: reason)
  }

  /// The gateway writes to the mirrored table.
  func ofMessages(_ view: ClusterView) -> [Loss] {
    guard !drill.hasCommand, drill.load.messages > 0, view.gateway != nil, let table = view.mirror?.table else {
      return []
    }
    return [Loss(.overwrite, "the worklists of the table \(table) with made-up patients", reason(table))]
  }

  /// Targets are those of this moment. ``FaultHand`` checks again before it damages files.
  func ofFaults(_ view: ClusterView, in folder: DataFolder) async throws -> [Loss] {
    var losses: [Loss] = []
    for step in drill.timeline {
      switch try? FaultWork(step.fault, in: view) {
      case .wipe(let nodes):
        losses.append(try await NodeFiles(of: folder).loss(.delete, of: nodes, advice: Self.advice))
      case .corrupt(let nodes, _):
        losses.append(try await NodeFiles(of: folder).loss(.overwrite, of: nodes, advice: Self.advice))
      case .drain(let nodes), .replace(let nodes): losses += nodes.map(MemberCommands.loss(ofMoving:))
      case .rotate(let secret, _) where secret != .masterKey:
        losses.append(Loss(.overwrite, "the \(secret.rawValue) in \(folder.path)", .named))
      case .promote(let servers):
        losses += servers.map {
          Loss(.forget, "the commits that \($0) lacks", .copied("in the former primary's folder"))
        }
      default: break
      }
    }
    return losses
  }

  private func reason(_ table: String) -> Loss.Reason {
    if drill.writableTables.contains(table) { return .named }
    return .lastCopy(
      advice:
        "the table is not the drill's. Let the drill start a cluster of its own, or allow it with --write-to \(table)")
  }
}
