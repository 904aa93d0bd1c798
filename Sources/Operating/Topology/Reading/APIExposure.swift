public import OS
internal import Settings

/// Who besides this machine reaches the API of a local cluster, as in a container. Nodes and admin ports stay on loopback.
public struct APIExposure: Sendable {
  /// The address that coordinators bind instead of 127.0.0.1.
  private let address: String?
  private let isInsecure: Bool
  let hosts: [String]

  public init(address: String? = nil, isInsecure: Bool = false, hosts: [String] = []) {
    (self.address, self.isInsecure, self.hosts) = (address, isInsecure, hosts)
  }

  /// For a detached supervisor.
  package var arguments: [String] {
    (address.map { ["--listen=\($0)"] } ?? []) + (isInsecure ? ["--insecure-listen"] : [])
      + hosts.map { "--allowed-host=\($0)" }
  }

  func apply(to settings: inout CoordinatorSettings, port: Int) {
    guard let address else { return }
    settings.listen = HostPort(host: address, port: port).description
    settings.insecureListen = isInsecure
  }

  fileprivate func check(for topology: Topology) throws(CommandError) {
    guard let address else {
      if isInsecure { throw CommandError("--insecure-listen works only with --listen", exitCode: 2) }
      return
    }
    // The cluster's own commands call the API at 127.0.0.1.
    guard address == "0.0.0.0" else {
      throw CommandError("--listen takes 0.0.0.0, and not '\(address)'; --port sets the port", exitCode: 2)
    }
    guard !isInsecure, !(topology.requiresTLS && topology.authentication.isRequired) else { return }
    throw CommandError(
      "with --listen, other machines can reach the API, and \(topology.source) does not protect it; take a topology "
        + "with 'tls: required' and 'authentication: required', such as secure, or allow it with --insecure-listen",
      exitCode: 2)
  }
}

extension Topology {
  public func exposed(_ exposure: APIExposure) throws(CommandError) -> Topology {
    try exposure.check(for: self)
    var topology: Topology = self
    topology.exposure = exposure
    return topology
  }
}

extension DataFolder {
  /// The topology of the last start; for a new cluster, the one without tables.
  public static func usualTopology(at path: String) -> String {
    (try? ClusterState.load(DataFolder(existing: path)))?.lastTopology ?? "bare"
  }
}
