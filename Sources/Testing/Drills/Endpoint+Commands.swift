package import Client
internal import OS

extension Endpoint {
  /// The variables that a drill would give to a command that reaches this endpoint at `url`.
  package func commandVariables(url: String, region: String) -> [String: String] {
    CommandEnvironment(inherited: Program.ownVariables, regions: [region], key: storedKey).variables(endpoint: url)
  }
}
