internal import Items

/// Operations use only the name in a table's ARN. These checks look at its region and account.
extension Exchange {
  /// Refuses the ARN of a table in another region of the topology. Other foreign ARNs get a warning and mean the local
  /// table, because applications bring them along from Amazon. They never delete it.
  func checkPlace(ofTable given: String?) throws(APIError) {
    guard let given, given.hasPrefix("arn:") else { return }
    let arn = given.prefix(1_024)
    let parts = arn.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count > 5 else { return }
    if service.otherRegions.contains(String(parts[3])) {
      throw .validation(Violations.list([TableName.foreign("AWS region", in: String(arn))]))
    }
    if parts[4] != Service.account, operation == .deleteTable {
      throw APIError(
        .accessDenied, "'\(arn)' is a table of another account. To delete the table of this cluster, give its name.")
    }
    if parts[3] != service.region || parts[4] != Service.account {
      service.warnOnce("a table ARN of another account or region means the local table of that name: check the client")
    }
  }

  /// The same for an operation on a table. It stops at a mistake in the body, which the operation reports.
  func checkPlace(ofTableIn body: UnsafeBufferPointer<UInt8>) throws(APIError) {
    var name: String?
    try? JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      if case "TableName" = member { name = try reader.readText() } else { try reader.skipValue() }
    }
    try checkPlace(ofTable: name)
  }
}
