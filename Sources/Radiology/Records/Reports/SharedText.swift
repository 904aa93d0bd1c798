internal import HL7

/// One text for several examinations. It follows one OBR, and the others have none, as in VistA's printsets.
struct SharedText {
  /// What a version did with another examination's text. The raw values are stored.
  enum Use: String {
    case taken
    /// It was not clear that the text was meant for this examination.
    case withheld
  }

  /// The examinations whose text may be meant.
  private(set) var sources: [OrderFields] = []

  /// One for each of a patient's orders in a message.
  static func all(in orders: [OrderFields]) throws -> [SharedText] {
    var texts = orders.map { _ in SharedText() }
    let reports = orders.indices.filter {
      orders[$0].referrer == nil && ReportStatus(result: orders[$0].result.code) != nil
    }
    guard reports.count > 1 else { return texts }
    let written = try Set(reports.filter { try hasText(orders[$0]) })
    for place in reports where !written.contains(place) {
      texts[place].sources = written.sorted().map { orders[$0] }.filter { isOneReport($0, orders[place]) }
    }
    return texts
  }

  /// Nil if no text is on offer. An OBR without text may also sign the examination's own earlier text.
  func use(after earlier: [ReportVersion]) -> Use? {
    guard !sources.isEmpty else { return nil }
    let standing = earlier.reversed().prefix { !$0.isWithdrawal }
    // Stored versions may have their background among the named observations.
    let lastText = standing.first { version in
      version.observations.contains { $0.isReportText && !BackgroundHeading.matches($0.text.prefix { $0 != ":" }) }
    }
    let hasOwnText = lastText != nil && lastText?.sharing != .taken
    return sources.count == 1 && !hasOwnText ? .taken : .withheld
  }

  private static func hasText(_ order: OrderFields) throws -> Bool {
    try ReportContent(order.content, marks: [:]).observations.contains(where: \.isReportText)
  }

  /// One report has one status, one signer and one time of signature.
  private static func isOneReport(_ first: OrderFields, _ second: OrderFields) -> Bool {
    func agree(_ value: (OrderFields) -> HL7Value) -> Bool {
      Set([first, second].compactMap { value($0).text }).count < 2
    }
    return first.result.code == second.result.code && agree { $0.signed } && agree { $0.request[32] }
  }
}
