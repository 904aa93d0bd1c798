internal import Items
internal import Records

/// What a desk gets of a chart's doubts.
struct BoardDoubts {
  private let doubts: [Doubt]
  private let orders: [String: Order]

  init(_ doubts: [Doubt], orders: [Order]) {
    self.doubts = doubts
    self.orders = Dictionary(orders.map { ($0.id, $0) }) { first, _ in first }
  }

  /// The titles for a card, the gravest first. Nil if there are none.
  static func card(_ kinds: [DoubtKind]) -> JSONValue? {
    let titles = DoubtKind.ranked(kinds).map {
      JSONValue(fields: ["title": .text($0.title), "isOfBill": $0.concern == .bill ? .bool(true) : nil])
    }
    return titles.isEmpty ? nil : .array(titles)
  }

  var timeline: JSONValue { .array(doubts.map(shown)) }

  /// The open ones, for the list of all doubts.
  func rows(of patient: JSONValue) -> [DoubtRow] {
    doubts.filter { $0.isOpen }.map { doubt in
      DoubtRow(
        isOfBill: doubt.doubtKind?.concern == .bill, since: doubt.createdAt ?? "",
        json: shown(doubt).setting(["patient": patient]))
    }
  }

  private func shown(_ doubt: Doubt) -> JSONValue {
    let kind = doubt.doubtKind
    var members = doubt.shown(ShownAttributes.doubt)
    members += orders[doubt.orderId ?? ""]?.shown(ShownAttributes.doubtedOrder) ?? []
    // Pages get no amounts. The detail of an unknown kind may have one too.
    if let kind, kind.concern != .bill {
      members += doubt.shown([Doubt.schema.doubtDetail], bytesMax: BoardLimits.detailBytesMax)
    }
    let commands = doubt.isOpen ? DoubtCommands(.chart, id: doubt.id, kind: kind).json() : nil
    return JSONValue.object(members).setting([
      "isOfBill": kind?.concern == .bill ? .bool(true) : nil, "commands": commands,
    ])
  }
}
