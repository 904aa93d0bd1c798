internal import Client
internal import Settings

/// A variable of the user's, and whether a command may inherit it.
///
/// SDKs keep gaining sources of credentials and endpoints, so no list of names would last. But a source must hold a
/// secret, name a file or name a server. So the words of the name and the form of the value decide.
struct UserVariable {
  private static let prefixes: [String] = ["AWS_", "AMAZON_", "BOTO_"]
  private static let serviceEndpointPrefix = "AWS_ENDPOINT_URL_"
  private static let harmlessFiles: Set<String> = ["AWS_CA_BUNDLE"]
  /// Anywhere in the name.
  private static let credentialWords: Set<Substring> = [
    "ACCESSKEY", "AUTHORIZATION", "BEARER", "CONFIG", "CONTAINER", "CREDENTIAL", "CREDENTIALS", "IDENTITY", "IMDS",
    "LOGIN", "METADATA", "PASSWORD", "PRIVATE", "ROLE", "SECRET", "SECRETKEY", "SESSION", "SSO", "TOKEN",
  ]
  private static let credentialEndings: [String] = ["_KEY", "_ACCESS_KEY_ID", "_PROFILE", "_FILE", "_PATH", "_PROCESS"]
  private static let accessKeyStarts: [String] = ["AKIA", "ASIA"]
  private static let addressEndings: [String] = ["_URL", "_URI", "_HOST", "_ADDRESS"]
  private static let wordsOfNoService: Set<Substring> = ["AWS", "AMAZON", "BOTO", "ENDPOINT", "URL", "URI", "HOST"]

  let name: String
  let value: String

  var isPassedOn: Bool {
    guard Self.prefixes.contains(where: name.hasPrefix), !Self.harmlessFiles.contains(name) else { return true }
    if mayGiveCredentials { return false }
    return isAddress ? isOnLoopback && isForOtherService : true
  }

  /// Whether it is a URL of Amazon DynamoDB, as in an application's own `DYNAMODB_ENDPOINT`.
  var namesAmazonDynamoDB: Bool {
    guard let host: String = Endpoint(value)?.host.lowercased(), AmazonHost.isAmazon(host) else { return false }
    return host.split(separator: ".").contains { $0.hasPrefix("dynamodb") || $0 == "ddb" }
  }

  private var words: [Substring] { name.uppercased().split(separator: "_") }

  private var mayGiveCredentials: Bool {
    // The rest of such a name is a service, such as SSO or COGNITO_IDENTITY.
    if name.hasPrefix(Self.serviceEndpointPrefix) { return false }
    let isFile: Bool = ["/", "~/", "./", "../", "file:"].contains(where: value.hasPrefix)
    return isFile || Self.accessKeyStarts.contains(where: value.hasPrefix)
      || words.contains(where: Self.credentialWords.contains) || Self.credentialEndings.contains(where: name.hasSuffix)
  }

  /// Switches such as `AWS_USE_FIPS_ENDPOINT` count too: they make SDKs pass over the drill's endpoint.
  private var isAddress: Bool {
    let isURL: Bool = ["http://", "https://"].contains(where: value.lowercased().hasPrefix)
    return isURL || host.map(AmazonHost.isAmazon) == true || words.contains { $0.hasPrefix("ENDPOINT") }
      || Self.addressEndings.contains(where: name.hasSuffix)
  }

  private var host: String? {
    let authority: Substring? = value.split(separator: "/").first { !$0.hasSuffix(":") }
    return authority.flatMap { Endpoint("http://\($0)")?.host }
  }

  private var isOnLoopback: Bool { host.map { HostPort(host: $0, port: 0).isLoopback } ?? false }

  /// Another address of DynamoDB, or one for all services, would lead past the drill.
  private var isForOtherService: Bool {
    !words.allSatisfy(Self.wordsOfNoService.contains) && !words.contains { $0.hasPrefix("DYNAMO") || $0 == "DDB" }
  }
}
