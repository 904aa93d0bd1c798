internal import Client
package import Losses
internal import OS
internal import Settings
internal import Topology

/// Counts for a dry run the nodes that a drain would leave. In a real drain the metadata group does that.
package enum DrainForecast {
  package static func losses(of name: String, in members: MemberCommands) async throws -> [Loss] {
    guard try !members.losses(ofRemoving: name).isEmpty else { return [] }
    let folder = members.folder
    let node = try ClusterDescription.ofRunning(folder).known(name)
    let settings = try NodeSettings.load(path: folder.settingsPath(of: name), insecureListen: true, enableFaults: true)
    let view = try await HTTPClient.during { (http) async throws(CommandError) in
      try await MemberChange(folder: folder, http: http, node: node).members(from: 0)
    }
    return [loss(of: name, number: node.node, view, settings)]
  }

  package static func losses(of name: String, via contact: AdminContact) async throws -> [Loss] {
    let (settings, view) = try await HTTPClient.during { (http) async throws(CommandError) in
      try await contact.cluster(http, mustBeConfirmed: true)
    }
    return view.hasLeft(name, knownTo: settings)
      ? [] : [loss(of: name, number: try view.number(of: name), view, settings)]
  }

  private static func loss(of name: String, number: Int?, _ view: MembersView, _ settings: NodeSettings) -> Loss {
    let nodes =
      view.version == 0 ? settings.founders.map { Int($0) } : view.members.filter { !$0.leaving }.map(\.node)
    let left = nodes.count { $0 != number }
    let replication = view.replication ?? settings.replication
    guard left < replication else { return MemberCommands.loss(ofMoving: name) }
    let advice = "only \(left) nodes would be left for \(replication) replicas of each shard. Add a node first"
    return Loss(.delete, "the replicas of \(name)", .lastCopy(advice: advice))
  }
}
