internal import HL7

/// The side of an examination. IHE has it in OBR-46, and before version 2.5 in the site modifier of OBR-15.
struct OrderSide {
  /// The numbers are SNOMED CT's.
  private static let sides = [
    "L": "Left", "LT": "Left", "LEFT": "Left", "7771000": "Left",
    "R": "Right", "RT": "Right", "RIGHT": "Right", "24028007": "Right",
    "B": "Bilateral", "BILATERAL": "Bilateral", "51440002": "Bilateral",
  ]

  private let isDeleted: Bool
  private var words: [String] = []

  init(_ request: HL7Segment) {
    let modifier = request[15]
    isDeleted = request[46].isNull || modifier[5].isNull
    // The text comes before the code, since a site's `L` may mean "lateral".
    let stated = request[46].repetitions.map { $0[2].or($0[1]) } + [modifier[5, 2].or(modifier[5, 1])]
    for text in stated.compactMap(\.text) {
      let word = Self.sides[text.uppercased()] ?? text
      if !words.contains(word) { words.append(word) }
    }
  }

  /// Nil leaves the stored side alone, and an empty text deletes it.
  var change: String? { words.isEmpty && !isDeleted ? nil : words.joined(separator: ", ") }

  var namesSeveral: Bool { Set(words).intersection(Self.sides.values).count > 1 }
}
