public import Client

/// A coordinator behind an ``ApplicationEndpoint``.
public struct ProxiedCoordinator: Sendable {
  let name: String
  let region: String
  let endpoint: Endpoint
  let nodeAdmins: [Endpoint]

  /// - Parameters:
  ///   - endpoint: plain HTTP.
  ///   - nodeAdmins: the admin addresses of its region's nodes. Without them, sightings have no hashes.
  public init(name: String, region: String, endpoint: Endpoint, nodeAdmins: [Endpoint] = []) {
    (self.name, self.region, self.endpoint, self.nodeAdmins) = (name, region, endpoint, nodeAdmins)
  }
}
