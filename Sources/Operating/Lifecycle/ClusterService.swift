internal import Admin
package import Client
package import OS
package import ServiceKit
internal import Supervisor
package import Topology

/// A service of a running local cluster.
package struct ClusterService: Sendable {
  let name: String
  package let settingsPath: String
  /// They name its own key and certificate.
  package let variables: [String: String]
  /// With the administrator's key.
  package private(set) var endpoint: Endpoint?

  /// Nil if the cluster has none.
  package init?(_ kind: any ServiceDescriptor.Type, of folder: DataFolder) throws(CommandError) {
    let cluster = try ClusterDescription.ofRunning(folder)
    guard let process = cluster.processes.first(where: { $0.role == .service(kind) }) else { return nil }
    (name, settingsPath, endpoint) = (process.name, folder.settingsPath(of: process.name), process.apiEndpoint)
    variables = try Launcher.command(process, folder, cluster.faults).variables
    endpoint?.keyFile = cluster.regions.first?.api?.keyFile
  }
}
