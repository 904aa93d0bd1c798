extension BuiltInTopologies {
  static let department: String = """
    # Like local.yaml, with a department at work: an HL7 gateway, a board, and a synthetic day. Cluster/up starts it.
    \(regionsAndMore(of: local))\(gatewayAndBoard)day:
      name: day

    """

  static let departmentHA: String = """
    # Like department.yaml, with two coordinators, an empty table and no synthetic day: for drills.
    \(regionsAndMore(of: ha).split(separator: "\n# Loaded once")[0])\(mirror)\(gatewayAndBoard)
    """

  private static let gatewayAndBoard: String = """

    # If one of these ports is taken, the process gets a free one.
    gateway:
      table: ris-patient-tracking
      port: 2575
    board:
      table: ris-patient-tracking
      port: 8575

    """

  /// A topology without its first comment.
  static func regionsAndMore(of text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).drop { $0.hasPrefix("#") }.joined(separator: "\n")
  }
}
