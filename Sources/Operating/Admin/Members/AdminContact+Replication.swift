internal import Client
internal import Items
package import Losses
public import OS
internal import Settings

/// `gantry cluster replication`.
extension AdminContact {
  /// Returns when every shard and the metadata group have so many replicas.
  public func replicate(_ count: Int) async throws(CommandError) -> MemberCommands.Report {
    let change = JSONValue.members([
      "change": .text("replication"), "replicas": .integer(count), "forward": .bool(true),
    ])
    return try await HTTPClient.during { (http) async throws(CommandError) in
      var watch = MemberWatch(self, http)
      var view = try await watch.read()
      while try await !ask(change, http) { try await watch.wait(view) }
      view = try await watch.read()
      while view.plan != nil, view.replication == count {
        try await watch.wait(view)
        view = try await watch.read()
      }
      guard view.replication == count else {
        throw CommandError("another command has changed the number of replicas to \(view.replication ?? 0)")
      }
      let text = count == 1 ? "every shard has 1 replica: a lost node loses data" : "every shard has \(count) replicas"
      return MemberCommands.Report(
        text + (view.zoneText.map { "\n" + $0 } ?? ""),
        json: .members([
          "change": .text("replication"), "replication": .integer(count), "durationMs": .integer(watch.durationMs),
        ]))
    }
  }

  /// What ``replicate(_:)`` would remove.
  package func losses(ofReplicating count: Int) async throws(CommandError) -> [Loss] {
    let (settings, view) = try await HTTPClient.during { (http) async throws(CommandError) in
      try await cluster(http, mustBeConfirmed: true)
    }
    let now = view.replication ?? settings.replication
    guard count < now else { return [] }
    return [Loss(.delete, "\(now - count) of the \(now) replicas of each shard", .copied("on the nodes that keep one"))]
  }
}
