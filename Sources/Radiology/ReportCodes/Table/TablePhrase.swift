/// One wording of a concept or a cue.
struct TablePhrase: Equatable {
  struct Fault: Error { var cause: String }

  private static let wordsMax = 50
  private static let wordingsMax = 2_000

  let stems: [String]
  let isPlural: Bool
  /// `~enlarged` means something only together with anatomy.
  let isSplit: Bool
  /// `!lateral mass` hides the phrases within it.
  let isException: Bool

  private init(_ text: String) throws {
    let words = ReportWord.words(in: Array(text.unicodeScalars))
    guard let last = words.last, words.count <= Self.wordsMax else {
      throw Fault(cause: "A phrase must have 1 to \(Self.wordsMax) words; separate phrases with one |")
    }
    guard !text.contains(";") || words.count == 1 else { throw Fault(cause: "Separate phrases with |, not with ;") }
    let mark = text.first { $0 != " " }
    (stems, isPlural, isSplit, isException) = (words.map(\.stem), last.isPlural, mark == "~", mark == "!")
  }

  /// Reads `gallstone|{gall|biliary} stone`.
  static func list(_ text: String) throws -> [TablePhrase] {
    let unpaired = Fault(cause: "Braces must come in pairs and cannot be nested, as in {kidney|renal} stone")
    var (finished, open) = ([String](), [""])
    var group: String?
    for character in text + "|" {
      switch (character, group) {
      case ("{", nil): group = ""
      case ("}", let choices?):
        let parts = choices.split(separator: "|", omittingEmptySubsequences: false)
        guard open.count * parts.count <= wordingsMax else {
          throw Fault(cause: "The braces of a phrase give more than \(wordingsMax) wordings; use fewer")
        }
        (open, group) = (open.flatMap { start in parts.map { start + $0 } }, nil)
      case ("{", _), ("}", _): throw unpaired
      case ("|", nil): finished += exchange(&open, with: [""])
      case (_, nil): for index in open.indices { open[index].append(character) }
      default: group?.append(character)
      }
    }
    guard group == nil else { throw unpaired }
    return try finished.map(TablePhrase.init)
  }
}
