internal import HL7

/// What an order, a report or a message calls an examination.
struct ProcedureName {
  private static let sides: [Set<Substring>] = [["left", "lt"], ["right", "rt"], ["bilateral", "both"]]

  let code: String?
  private let words: [Substring]

  init(code: String?, name: String?) {
    self.code = code == "" ? nil : code
    words = (name ?? "").lowercased().split { !$0.isLetter && !$0.isNumber }
  }

  init(_ order: Order) { self.init(code: order.procedureCode, name: order.procedureDescription) }

  init(_ report: Report) { self.init(code: report.reportedCode, name: report.reportedProcedure) }

  init(_ fields: OrderFields) { self.init(code: fields.procedureCode.text, name: fields.procedureName.text) }

  /// Whether a correction that names this procedure changes the order. A reporting system's own codes must not reach the bill.
  func corrects(_ reported: ProcedureName, of ordered: ProcedureName) -> Bool {
    if reported.code == nil, reported.words.isEmpty { return contradicts(ordered) }
    let differs = hasOtherCode(than: reported) || hasOtherName(than: reported)
    return contradicts(reported) || (differs && !reported.hasOtherCode(than: ordered))
  }

  /// Two systems may have different codes for one name, or different names for one code. But they agree on the side.
  func contradicts(_ other: ProcedureName) -> Bool {
    if hasOtherCode(than: other) { return words.isEmpty || words != other.words }
    return namesOtherSide(than: other)
  }

  /// Whether a price for one does not hold for the other.
  func isAnotherService(than other: ProcedureName) -> Bool { hasOtherCode(than: other) && contradicts(other) }

  var namesSide: Bool { !namedSides.isEmpty }

  func names(side: String) -> Bool { namedSides.contains { $0.contains(side[...]) } }

  func namesOtherSide(than other: ProcedureName) -> Bool {
    namesSide && other.namesSide && namedSides != other.namedSides
  }

  private var namedSides: [Set<Substring>] { Self.sides.filter { !$0.isDisjoint(with: words) } }

  private func hasOtherCode(than other: ProcedureName) -> Bool {
    code != nil && other.code != nil && code != other.code
  }

  private func hasOtherName(than other: ProcedureName) -> Bool {
    !words.isEmpty && !other.words.isEmpty && words != other.words
  }
}
