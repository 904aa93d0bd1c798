internal import Items

/// Operations use only the name in a table's ARN. These checks look at its region and account.
extension Exchange {
  /// DynamoDB Local writes this into its ARNs in place of a region.
  private static let localRegion = "ddblocal"

  /// Refuses the ARN of another region or account.
  func checkPlace(ofTable given: String?) throws(APIError) {
    guard let given, given.hasPrefix("arn:") else { return }
    let parts = given.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    guard parts.count == 6 else { return }
    if let refusal = refusal(of: String(given.prefix(1_024)), region: String(parts[3]), account: parts[4]) {
      throw refusal
    }
  }

  /// The same for an operation on a table. It stops at a mistake in the body, which the operation reports.
  func checkPlace(ofTableIn body: UnsafeBufferPointer<UInt8>) throws(APIError) {
    // A bulk put refuses every foreign ARN, in other words.
    guard operation != .startBulkPutItems else { return }
    var name: String?
    var resource: String?
    try? JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      guard try reader.peek() == .string else { return try reader.skipValue() }
      switch member {
      case "TableName": name = try reader.readText()
      case "ResourceArn": resource = try reader.readText()
      default: try reader.skipValue()
      }
    }
    try checkPlace(ofTable: name)
    if resource?.contains(":dynamodb:") == true { try checkPlace(ofTable: resource) }
  }

  private func refusal(of arn: String, region: String, account: Substring) -> APIError? {
    let isOfPolicy = operation.rawValue.hasSuffix("ResourcePolicy")
    guard account.isEmpty || account == Service.account else {
      service.warnOnce("a request has an ARN of another account than \(Service.account): check the client")
      return isOfPolicy
        ? .validation("This action is only supported by accounts that match the resource owner’s account.")
        : APIError(.accessDenied, "Access is denied")
    }
    if standsFor(region) { return nil }
    if isOfPolicy { return .invalid("Invalid resource Arn: \(arn)") }
    return [.tagResource, .untagResource, .listTagsOfResource].contains(operation)
      ? .validation("Invalid TableArn: Invalid ResourceArn provided as input \(arn)")
      : .validation(Violations.list([TableName.foreign("AWS region", in: arn)]))
  }

  /// A client may be set to a region that the topology lacks. For that client, this is that region.
  package func standsFor(_ region: String) -> Bool {
    if service.otherRegions.contains(region) { return false }
    return service.isOwn(region: region) || region.isEmpty || region == Self.localRegion
      || authorization.flatMap(SigningScope.region) == region[...]
  }
}
