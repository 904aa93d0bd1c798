internal import Client

/// The variables of a user's command: they lead every AWS client to the drill, and hold no way to real credentials.
struct CommandEnvironment: Sendable {
  private static let proxyExceptionNames: [String] = ["no_proxy", "NO_PROXY"]
  private static let endpointNames: [String] = [
    "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_DYNAMODB", "AWS_ENDPOINT_URL_DYNAMODB_STREAMS",
  ]
  private static let fixed: [String: String] = [
    "AWS_ACCESS_KEY_ID": "local", "AWS_SECRET_ACCESS_KEY": "local", "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_PAGER": "",
    "AWS_CONFIG_FILE": "/dev/null", "AWS_SHARED_CREDENTIALS_FILE": "/dev/null",
    "AWS_CREDENTIAL_PROFILES_FILE": "/dev/null", "BOTO_CONFIG": "/dev/null",
  ]

  var inherited: [String: String]
  /// Of the cluster, the first one first.
  var regions: [String]
  /// Of a cluster with authentication.
  var key: AWSCredentials?
  /// The URL of the cluster's document service.
  var documents: String?

  /// The names of the user's variables that the command does not get as they are.
  var withheld: [String] {
    let passed: [String: String] = variables(endpoint: "")
    return inherited.keys.filter { passed[$0] != inherited[$0] && !Self.proxyExceptionNames.contains($0) }.sorted()
  }

  func variables(endpoint: String) -> [String: String] {
    var variables: [String: String] = inherited.filter { UserVariable(name: $0.key, value: $0.value).isPassedOn }
    for (name, value) in inherited where UserVariable(name: name, value: value).namesAmazonDynamoDB {
      variables[name] = endpoint
    }
    for name in Self.endpointNames { variables[name] = endpoint }
    if let documents { variables["AWS_ENDPOINT_URL_S3"] = documents }
    for name in ["AWS_REGION", "AWS_DEFAULT_REGION"] { variables[name] = region }
    // A proxy would get the calls, and could not reach the drill.
    let direct: String = inherited["no_proxy"] ?? inherited["NO_PROXY"] ?? ""
    for name in Self.proxyExceptionNames {
      variables[name] = direct == "*" ? direct : direct.isEmpty ? "127.0.0.1" : "\(direct),127.0.0.1"
    }
    variables.merge(Self.fixed) { _, fixed in fixed }
    if let key {
      variables["AWS_ACCESS_KEY_ID"] = key.accessKey
      variables["AWS_SECRET_ACCESS_KEY"] = key.secretKey
    }
    return variables
  }

  /// The user's region, if the cluster has it.
  private var region: String {
    let wanted: String? = inherited["AWS_REGION"] ?? inherited["AWS_DEFAULT_REGION"]
    return regions.first { $0 == wanted } ?? regions[0]
  }
}
