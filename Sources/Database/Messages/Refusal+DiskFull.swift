// A full disk travels as `failed` with a known beginning, because release 0.4.0 cannot read a new kind of refusal.
extension Refusal {
  private static let diskFullStart = "The disk is full on "

  /// - Parameter nodes: the names of the nodes without room.
  public static func diskFull(of nodes: [String]) -> Refusal {
    .failed("\(diskFullStart)\(nodes.joined(separator: ", ")). Add space, or delete tables or items.")
  }

  public var isDiskFull: Bool {
    guard case .failed(let text) = self else { return false }
    return text.utf8.starts(with: Self.diskFullStart.utf8)
  }
}
