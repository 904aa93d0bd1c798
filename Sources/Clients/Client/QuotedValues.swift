/// Some of DynamoDB's validation errors quote keys and values of the request, and programs log errors.
public enum QuotedValues {
  /// Only so much of each end of a message is searched.
  private static let searchedBytesMax: Int = 2_048
  private static let member: String = "Value '"
  /// What stands before a quotation, and what may follow it. Without an end the rest of the message goes.
  private static let quotations: [(opening: String, ends: [String])] = [
    (member, ["' at 'requestItems'", "' at 'statement", "' at 'transactStatements.", "' at 'nextToken'"]),
    ("Input collection [", ["] contains duplicates", "]of type BS"]), ("lower bound operand: ", []),
    ("numeric value: ", []), ("Syntax error; token: ", []),
  ]

  /// The message with `...` in place of the quotation.
  public static func removed(from message: String) -> String {
    let head: [UInt8] = Array(message.utf8.prefix(searchedBytesMax))
    let tail: [UInt8] = Array(message.utf8.suffix(searchedBytesMax))
    let isLong: Bool = message.utf8.count > head.count
    var cut: (start: Int, end: Int)? = isLong ? (head.count, tail.count) : nil
    for (opening, ends) in quotations {
      guard let start = head.firstRange(of: opening.utf8)?.upperBound, start < cut?.start ?? .max else { continue }
      let end: Int? = ends.compactMap { tail.ranges(of: $0.utf8).last?.lowerBound }.max()
      // Other members of requests hold names and settings.
      if opening != member || end != nil || isLong { cut = (start, end ?? tail.count) }
    }
    guard let cut else { return message }
    return String(decoding: head[..<cut.start], as: UTF8.self) + "..."
      + String(decoding: tail[cut.end...], as: UTF8.self)
  }
}
