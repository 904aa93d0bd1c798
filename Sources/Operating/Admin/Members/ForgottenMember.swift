internal import Client
internal import Items
internal import OS
internal import Settings
internal import Topology

/// A member whose process was removed while the nodes ran on other data directories. The present data still counts on it.
struct ForgottenMember: Sendable {
  private let number: Int
  /// Of any node of its region.
  private let change: MemberChange

  /// - Parameter name: of a node that has no process any more.
  static func find(
    _ name: String, _ folder: DataFolder, _ http: HTTPClient
  ) async throws(CommandError) -> ForgottenMember? {
    let shape: ClusterShape? = try ClusterState.load(folder).flatMap { ClusterShape($0.shape) }
    for region: ClusterDescription.Region in try ClusterDescription.ofRunning(folder).regions {
      guard let other: DescribedProcess = region.nodes.first else { continue }
      let change: MemberChange = MemberChange(folder: folder, http: http, node: other)
      guard let view: MembersView = await change.members() else { continue }
      let founders: [UInt32] = (try? NodeSettings.load(path: folder.settingsPath(of: other.name)))?.founders ?? []
      let listed: [Int] = view.version == 0 ? founders.map { Int($0) } : view.members.map(\.node)
      let position: Int? = shape?.regions.first { $0.name == region.name }?.nodes.firstIndex(of: name)
      guard
        let number: Int = position.map({ $0 + 1 }).flatMap({ listed.contains($0) ? $0 : nil })
          ?? view.members.first(where: { $0.name == name })?.node,
        !region.nodes.contains(where: { $0.node == number })
      else { continue }
      return ForgottenMember(number: number, change: change)
    }
    return nil
  }

  /// Gives its replicas to the other nodes.
  func drain(_ progress: @Sendable (String) -> Void) async throws(CommandError) -> MemberProgress {
    switch try await change.ask("drain", [("node", .integer(number))]) {
    case .accepted(let version): return try await change.follow(from: version, progress)
    case .refused(let reason): throw CommandError(reason)
    }
  }
}
