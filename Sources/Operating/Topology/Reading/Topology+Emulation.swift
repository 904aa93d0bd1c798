package import Client
public import OS
internal import Settings

extension Topology {
  /// The topology with `accessKeys: separate`, if `isAsked`.
  public func separatingAccessKeys(_ isAsked: Bool) throws(CommandError) -> Topology {
    guard isAsked else { return self }
    guard !authentication.isRequired else {
      throw CommandError("\(source) requires authentication; leave out --separate-access-keys", exitCode: 2)
    }
    guard residency.isEmpty else {
      throw CommandError(
        "the residency rules of \(source) would not cover the tables of separate access keys; leave out "
          + "--separate-access-keys", exitCode: 2)
    }
    var topology: Topology = self
    topology.emulation.separatesAccessKeys = true
    return topology
  }

  /// Creates and fills the tables, however little capacity they have.
  package func setupClient(_ endpoint: Endpoint, region: String, http: HTTPClient) -> DynamoClient {
    let setup: AWSCredentials = AWSCredentials(accessKey: EmulationSettings.setupAccessKey, secretKey: "unchecked")
    let usesSetup: Bool = emulation.throttles && endpoint.keyFile == nil
    return DynamoClient(endpoint: endpoint, region: region, credentials: usesSetup ? setup : nil, http: http)
  }
}
