/// From where and when a request came.
public struct RequestOrigin: Sendable {
  /// IPv4 or IPv6, without a port.
  public var address: String?
  public var isSecure: Bool
  public var region: String
  public var timeMs: UInt64

  public init(address: String?, isSecure: Bool, region: String, timeMs: UInt64) {
    self.address = address
    self.isSecure = isSecure
    self.region = region
    self.timeMs = timeMs
  }

  func value(of key: String) -> String? {
    switch key {
    case "aws:sourceip": address
    case "aws:securetransport": String(isSecure)
    case "aws:requestedregion": region
    // Date operators take both forms of a time.
    case "aws:currenttime", "aws:epochtime": String(timeMs / 1_000)
    default: nil
    }
  }
}

/// One action on one resource.
public struct PolicyRequest {
  /// With its service: `dynamodb:GetItem`.
  public let action: String
  public let resource: String
  let origin: RequestOrigin
  let values: (String) -> [String]

  /// - Parameter values: gives the values of a condition key in lower case, or none. Only conditions and variables ask.
  public init(action: String, resource: String, origin: RequestOrigin, values: @escaping (String) -> [String]) {
    self.action = action
    self.resource = resource
    self.origin = origin
    self.values = values
  }

  /// - Parameter context: values by condition key, in any case.
  public init(action: String, resource: String, context: [String: [String]] = [:], origin: RequestOrigin) {
    let known: [String: [String]] = Dictionary(
      context.map { (ConditionKeys.canonical($0.key), $0.value) }, uniquingKeysWith: +)
    self.init(action: action, resource: resource, origin: origin) { known[$0] ?? [] }
  }
}

enum ConditionKeys {
  static let leadingKeys: String = "dynamodb:leadingkeys"

  private static let known: Set<String> = [
    "aws:sourceip", "aws:securetransport", "aws:requestedregion", "aws:currenttime", "aws:epochtime", "aws:username",
    "aws:userid", "aws:principalarn", "aws:principalaccount", "aws:principaltype", "aws:resourceaccount",
    "aws:principalisawsservice", "aws:viaawsservice", "aws:principaltag", "aws:resourcetag", "aws:requesttag",
    "aws:tagkeys", "sts:externalid", "sts:rolesessionname", leadingKeys, "dynamodb:secondpartitionkeyvalues",
    "dynamodb:thirdpartitionkeyvalues", "dynamodb:fourthpartitionkeyvalues", "dynamodb:attributes", "dynamodb:select",
    "dynamodb:returnvalues", "dynamodb:returnconsumedcapacity", "dynamodb:fulltablescan", "dynamodb:enclosingoperation",
    "s3:prefix", "s3:delimiter", "s3:max-keys", "s3:authtype", "s3:signatureversion", "s3:signatureage", "s3:if-match",
    "s3:if-none-match", "s3:x-amz-acl", "s3:x-amz-content-sha256", "s3:x-amz-copy-source", "s3:x-amz-storage-class",
    "s3:x-amz-metadata-directive", "s3:x-amz-server-side-encryption", "s3:resourceaccount",
  ]

  static func canonical(_ key: String) -> String {
    let lower: String = key.lowercased()
    return lower == "dynamodb:firstpartitionkeyvalues" ? leadingKeys : lower
  }

  /// Whether any request has the key.
  static func isKnown(_ key: String) -> Bool { known.contains(String(key.prefix { $0 != "/" })) }
}
