/// A host name of Amazon's own DynamoDB. Tables and streams have different ones, and neither answers calls for the other.
///
/// Source: "Amazon DynamoDB endpoints and quotas", AWS general reference; botocore's partitions and endpoint rules.
public struct AmazonHost: Equatable, Sendable {
  /// Each partition has two. The one that begins with `.api.` also has IPv6.
  private static let domains = [
    ".amazonaws.com", ".api.aws", ".amazonaws.com.cn", ".api.amazonwebservices.com.cn", ".amazonaws.eu",
    ".api.amazonwebservices.eu", ".c2s.ic.gov", ".api.aws.ic.gov", ".sc2s.sgov.gov", ".api.aws.scloud",
    ".cloud.adc-e.uk", ".api.cloud-aws.adc-e.uk", ".csp.hci.ic.gov", ".api.aws.hci.ic.gov",
  ]

  public let region: String
  /// Of the streams of the tables that this host serves.
  public let streams: String

  /// Whether the name is one of Amazon's at all; also of those, such as a VPC endpoint's, that do not tell where streams are.
  public static func isAmazon(_ host: String) -> Bool { domains.contains { host.lowercased().hasSuffix($0) } }

  /// Takes `dynamodb.REGION.amazonaws.com`, `dynamodb-fips.REGION.…`, `ACCOUNT.ddb.REGION.…` and
  /// `dynamodb.REGION.api.aws`; nil for every other name.
  public init?(_ host: String) {
    let host = host.lowercased()
    guard let domain = Self.domains.first(where: host.hasSuffix) else { return nil }
    let labels = host.dropLast(domain.count).split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    guard let region = labels.last, !region.isEmpty, labels.count > 1 else { return nil }
    let isDual = domain.hasPrefix(".api.")
    switch labels.dropLast() {
    case ["dynamodb"], ["dynamodb-fips"]: streams = (isDual ? "streams-" : "streams.") + host
    case let names where names.count == 2 && names.last == "ddb" && !isDual:
      streams = "streams.dynamodb." + region + domain
    default: return nil
    }
    self.region = region
  }
}
