extension BuiltInTopologies {
  static let secure: String = """
    # Like local.yaml, with every protection on. The generated master key lies beside the data. For real data, name a
    # masterKeyFile on another disk or a masterKeyCommand.
    authentication: required
    tls: required
    encryption: generated
    audit: required

    \(withRecovery(regionsAndMore(of: local)))
    """

  private static func withRecovery(_ text: String) -> String {
    let recovery = "\n    PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}"
    return text.split(separator: "\n", omittingEmptySubsequences: false)
      .map { String($0) + ($0.hasPrefix("    BillingMode:") ? recovery : "") }.joined(separator: "\n")
  }
}
