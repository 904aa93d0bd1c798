/// A first name with its middle names. Senders split these differently, and shorten middle names to initials.
struct GivenNames {
  private let words: [Substring]

  init(_ first: String?, _ middle: String?) {
    words = "\(first ?? "") \(middle ?? "")".lowercased().split { !$0.isLetter && !$0.isNumber }
  }

  /// Whether they have the same first name, and the same middle names or initials.
  func agree(with other: GivenNames) -> Bool {
    guard words.first == other.words.first, words.count == other.words.count else { return false }
    return zip(words, other.words).allSatisfy { $0 == $1 || $0 == $1.prefix(1) || $1 == $0.prefix(1) }
  }

  /// Newborn twins may differ only there: `Baby A` and `Baby B`. Letters beyond ASCII have several spellings.
  func haveOtherInitial(than other: GivenNames) -> Bool {
    guard words.first == other.words.first, let own = words.dropFirst().first?.first,
      let known = other.words.dropFirst().first?.first
    else { return false }
    return own.isASCII && known.isASCII && own != known
  }
}
