/// UTF-8 with wildcards. They are stored as two bytes that UTF-8 never has, so that `*` and `?` can also be plain text.
struct WildcardPattern: Sendable {
  private static let anyRun: UInt8 = 0xFF
  private static let anyCharacter: UInt8 = 0xFE

  var bytes: [UInt8]

  init(literal text: some StringProtocol) { bytes = Array(text.utf8) }

  init(_ text: some StringProtocol) {
    bytes = text.utf8.map { $0 == UInt8(ascii: "*") ? Self.anyRun : $0 == UInt8(ascii: "?") ? Self.anyCharacter : $0 }
  }

  var text: String {
    let written = bytes.map { $0 == Self.anyRun ? UInt8(ascii: "*") : $0 == Self.anyCharacter ? UInt8(ascii: "?") : $0 }
    return String(decoding: written, as: UTF8.self)
  }

  /// Only the latest `*` is ever extended. So it takes at most as many steps as the product of the two lengths.
  func matches(_ text: [UInt8], _ evaluation: PolicyEvaluation) -> Bool {
    let (patternEnd, textEnd): (Int, Int) = (bytes.count, text.count)
    var (next, position): (Int, Int) = (0, 0)
    var latestRun: (next: Int, end: Int)?
    while evaluation.spend(1) {
      let hasMore: Bool = next < patternEnd
      let wanted: UInt8 = hasMore ? bytes[next] : 0
      if wanted == Self.anyRun {
        next += 1
        if next == patternEnd { return true }
        latestRun = (next, position)
      } else if position == textEnd {
        return !hasMore
      } else if wanted == Self.anyCharacter {
        (next, position) = (next + 1, Self.endOfCharacter(at: position, in: text))
      } else if hasMore, wanted == text[position] {
        (next, position) = (next + 1, position + 1)
      } else {
        guard let run = latestRun else { return false }
        (next, position) = (run.next, Self.endOfCharacter(at: run.end, in: text))
        latestRun = (next, position)
      }
    }
    return false
  }

  private static func endOfCharacter(at start: Int, in text: [UInt8]) -> Int {
    var end: Int = start + 1
    while end < text.count, UTF8.isContinuation(text[end]) { end += 1 }
    return end
  }
}
