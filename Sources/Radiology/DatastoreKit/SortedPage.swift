internal import Bytes
internal import Digests
package import Items
package import WebService

/// Picks the page that `nextToken` and `maxResults` ask for, from entries in any order. It holds only that page.
package struct SortedPage<Entry> {
  /// The last key of the page before.
  package let start: String?
  private let size: Int
  private let isDescending: Bool
  private let seal: String
  /// One more than the page, if another page follows.
  private var kept: [(key: String, entry: Entry)] = []

  /// For a request that has both in its query.
  package init(_ call: any WebCall, question: String, isDescending: Bool = true) throws {
    try self.init(
      size: call.option("maxResults"), sizeMax: 50, token: call.option("nextToken"), question: question,
      isDescending: isDescending)
  }

  /// - Parameter question: a token is valid only for the same one.
  package init(size: String?, sizeMax: Int, token: String?, question: String, isDescending: Bool) throws {
    guard let size = Int(size ?? "\(sizeMax)"), (1...sizeMax).contains(size) else {
      throw WebError.invalid("maxResults must be from 1 to \(sizeMax).")
    }
    let seal = Array(SHA256.hash(Array(question.utf8)).prefix(8)).hexadecimal
    start = try token.map { token in
      guard token.hasPrefix(seal), token.count > seal.count, token.allSatisfy(\.isHexDigit), token.allSatisfy(\.isASCII)
      else { throw WebError.invalid("nextToken is not from an answer to this request.") }
      return String(token.dropFirst(seal.count))
    }
    (self.size, self.isDescending, self.seal) = (size, isDescending, seal)
  }

  package var entries: [Entry] { kept.prefix(size).map(\.entry) }
  /// No entry beyond this key can change the page.
  package var end: String? { kept.count > size ? kept[size].key : nil }
  package var nextToken: JSONValue? { kept.count > size ? .text(seal + kept[size - 1].key) : nil }

  /// - Parameter key: unique, and in hexadecimal digits.
  package mutating func offer(_ entry: Entry, key: String) {
    if let start, !precedes(start, key) { return }
    kept.insert((key, entry), at: kept.firstIndex { precedes(key, $0.key) } ?? kept.count)
    if kept.count > size + 1 { kept.removeLast() }
  }

  package func precedes(_ first: String, _ second: String) -> Bool { isDescending ? first > second : first < second }
}

extension Int {
  /// These texts sort as their numbers do. A negative number counts as 0.
  package var sortableDigits: String { UInt64(clamping: self).digits(16) }
}
