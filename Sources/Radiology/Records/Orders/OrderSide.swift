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

  /// Whether a stored side has several, or another one than the procedure's name.
  static func namesSeveral(_ stored: String?, beside procedure: String?) -> Bool {
    let stated = Set((stored ?? "").split(separator: ", ").map(String.init)).intersection(sides.values)
    let named = ProcedureName(code: nil, name: procedure)
    // One code may serve both sides, as in "Knee left or right".
    return stated.count > 1 || stated.contains { named.namesSide && !named.names(side: $0.lowercased()) }
  }
}
