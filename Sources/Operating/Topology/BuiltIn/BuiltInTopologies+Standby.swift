extension BuiltInTopologies {
  /// ``local`` with another first comment, and a standby.
  static let standby: String = head + rest

  private static let head = """
    # Like local.yaml, with a PostgreSQL standby that can be promoted. Replication is asynchronous (the default), so the
    # standby may lack the latest commits.

    """

  private static var rest: String {
    let lines: [String] = local.split(separator: "\n", omittingEmptySubsequences: false).dropFirst(2).map { String($0) }
    return lines.map { $0 == "  name: postgres" ? $0 + "\n  standby: standby" : $0 }.joined(separator: "\n")
  }
}
