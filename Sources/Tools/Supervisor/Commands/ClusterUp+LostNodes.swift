internal import Client

/// A start fails if a node exits. But only a running cluster can replace that node.
extension ClusterUp {
  private static let survivorsTimeoutMs: Int = 10_000

  /// Adds the way out to the error of a start that has lost a minority of its nodes.
  ///
  /// - Parameter isDetached: true: the other processes then stay up, and ``abandon()`` leaves them alone.
  public func salvage(after error: SupervisorError, isDetached: Bool) async -> SupervisorError {
    guard let description: ClusterDescription = try? ClusterDescription.load(folder),
      let lost: String = replaceableNode(in: description)
    else { return error }
    let replace: String = folder.command("replace \(lost)")
    guard isDetached else {
      return SupervisorError("\(error)\nWith --detach the other processes stay up, and you can run: \(replace)")
    }
    await HTTPClient.during { http in
      for process in description.processes where process.role == .coordinator {
        _ = try? await Readiness(folder: folder, http: http).isServing(process.name, withinMs: Self.survivorsTimeoutMs)
      }
    }
    guard (try? tell(.completed)) != nil else { return error }
    return SupervisorError(
      "\(error)\nThe other processes stay up. Repair \(lost) and start it, or run: \(replace)\n"
        + "To stop them: \(folder.command("down"))")
  }

  /// A dead node of a cluster that has served before, if every shard still has a majority.
  private func replaceableNode(in description: ClusterDescription) -> String? {
    guard (try? ClusterState.load(folder))?.isLoaded == true else { return nil }
    var lost: [DescribedProcess] = []
    for (region, planned) in zip(description.regions, topology.regions) {
      let dead: [DescribedProcess] = region.nodes.filter { $0.state(in: folder) == .down }
      guard dead.count <= planned.replication / 2 else { return nil }
      lost += dead
    }
    return lost.first?.name
  }
}
