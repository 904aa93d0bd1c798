internal import Bytes
internal import Digests
internal import Items
internal import WebService

/// Picks the page that `nextToken` and `maxResults` ask for, from entries in any order. It holds only that page.
struct SortedPage<Entry> {
  private static var sizeMax: Int { 50 }

  /// The last key of the page before.
  let start: String?
  private let size: Int
  private let isDescending: Bool
  private let seal: String
  /// One more than the page, if another page follows.
  private var kept: [(key: String, entry: Entry)] = []

  /// - Parameter question: a token is valid only for the same one.
  init(_ call: any WebCall, question: String, isDescending: Bool = true) throws {
    guard let size = Int(call.option("maxResults") ?? "\(Self.sizeMax)"), (1...Self.sizeMax).contains(size) else {
      throw WebError.invalid("maxResults must be from 1 to \(Self.sizeMax).")
    }
    let seal = Array(SHA256.hash(Array(question.utf8)).prefix(8)).hexadecimal
    start = try call.option("nextToken").map { token in
      guard token.hasPrefix(seal), token.count > seal.count, token.allSatisfy(\.isHexDigit), token.allSatisfy(\.isASCII)
      else { throw WebError.invalid("nextToken is not from an answer to this request.") }
      return String(token.dropFirst(seal.count))
    }
    (self.size, self.isDescending, self.seal) = (size, isDescending, seal)
  }

  var entries: [Entry] { kept.prefix(size).map(\.entry) }
  /// No entry beyond this key can change the page.
  var end: String? { kept.count > size ? kept[size].key : nil }
  var nextToken: JSONValue? { kept.count > size ? .text(seal + kept[size - 1].key) : nil }

  /// - Parameter key: unique, and in hexadecimal digits.
  mutating func offer(_ entry: Entry, key: String) {
    if let start, !precedes(start, key) { return }
    kept.insert((key, entry), at: kept.firstIndex { precedes(key, $0.key) } ?? kept.count)
    if kept.count > size + 1 { kept.removeLast() }
  }

  func precedes(_ first: String, _ second: String) -> Bool { isDescending ? first > second : first < second }
}

extension Int {
  /// These texts sort as their numbers do. A negative number counts as 0.
  var sortableDigits: String { UInt64(clamping: self).digits(16) }
}
