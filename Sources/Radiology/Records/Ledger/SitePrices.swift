internal import ImageKit
internal import OS
internal import Tables

/// One line of a site's price list.
package struct Price: Equatable, Sendable {
  /// A procedure's code in OBR-4, or the code under which contrast is billed.
  package let code: String
  package let amount: Money
  /// Only for contrast: the agent's name, or its code as `SCHEME:VALUE`.
  package let agent: String?
  /// Whether the amount is for one millilitre. If not, it is for the whole examination.
  package let isPerMl: Bool

  /// - Throws: a `CommandError` that names the wrong part.
  package init(code: String, amount: Money, agent: String? = nil, isPerMl: Bool = false) throws {
    let lengthMax = RecordLimits.lengthMax(of: Charge.schema.procedureCode)
    guard (1...lengthMax).contains(code.unicodeScalars.count) else {
      throw CommandError("a code has 1 to \(lengthMax) characters")
    }
    guard agent != nil || !isPerMl else { throw CommandError("a price for one ml needs an agent") }
    guard agent.map(AgentWording.words)?.isEmpty != true else { throw CommandError("the agent has no name") }
    self.code = code
    self.amount = amount
    self.agent = agent
    self.isPerMl = isPerMl
  }

  /// Two lines of a list must differ in this. Case and punctuation in an agent's name make no difference.
  package var identity: String {
    agent.map { "AGENT#\(AgentWording.words($0).joined(separator: " "))" } ?? "CODE#\(code.uppercased())"
  }
}

/// The site's prices. They are in the table, so that gateways, imaging and commands all bill alike.
package struct SitePrices: Sendable {
  private static let procedures = "HL7#PRICES"
  /// Agents are few, and are matched by their words. So they are read all at once.
  private static let agents = "HL7#CONTRAST-PRICES"
  /// Exists while the site has a list.
  private static let mark = RecordKey("HL7#LEDGER", "PRICES")

  private let table: RecordTable

  package init(_ table: RecordTable) { self.table = table }

  /// Procedures first, each kind in the order of its names.
  package func all() async throws -> [Price] {
    try await prices(in: Self.procedures) + prices(in: Self.agents)
  }

  /// Replaces the list, in several transactions. After a failure, call it again. An empty list ends the pricing.
  package func replace(by prices: [Price]) async throws {
    var items: [RecordKey: RecordItem] = [:]
    for partition in [Self.procedures, Self.agents] {
      try await table.forEach(in: partition) { item in
        item.delete()
        items[item.key] = item
      }
    }
    for price in prices {
      let key = RecordKey(price.agent == nil ? Self.procedures : Self.agents, price.identity)
      let item = PriceItem(items[key] ?? RecordItem(key, stored: nil))
      item.item.discardChanges()
      item.entityType = "PRICE"
      item.code = price.code
      item.price = price.amount.description
      item.agent = price.agent
      item.isPerMl = price.isPerMl
      items[key] = item.item
    }
    let mark = try await table.get(Self.mark)
    if prices.isEmpty { mark.delete() } else { mark.common.entityType = "LEDGER" }
    let changed = (items.values + [mark]).filter(\.isChanged)
    for start in stride(from: 0, to: changed.count, by: TableClient.transactionItemsMax) {
      try await table.commit(Array(changed[start...].prefix(TableClient.transactionItemsMax)))
    }
  }

  static func exists(in set: WorkingSet) async throws -> Bool { try await set.look(at: mark).exists }

  static func price(ofProcedure code: String, in set: WorkingSet) async throws -> Money? {
    set.expect([mark])
    return PriceItem(try await set.look(at: RecordKey(procedures, "CODE#\(code.uppercased())"))).line?.amount
  }

  /// The line whose agent has the most words, all of which the images name. Nil if there is none, or a tie.
  func price(ofAgent name: String?, code: String?) async throws -> Price? {
    let stated = [name, code].compactMap(\.self).map { Set(AgentWording.words($0)) }
    let fitting = try await prices(in: Self.agents).map { (price: $0, words: Set(AgentWording.words($0.agent ?? ""))) }
      .filter { line in stated.contains(where: line.words.isSubset) }
    let best = fitting.filter { $0.words.count == fitting.map(\.words.count).max() }
    return best.count == 1 ? best[0].price : nil
  }

  private func prices(in partition: String) async throws -> [Price] {
    var prices: [Price] = []
    try await table.forEach(in: partition) { if let price = PriceItem($0).line { prices.append(price) } }
    return prices
  }
}

private typealias PriceItem = Entity<PriceItemSchema>

private struct PriceItemSchema: ItemSchema {
  let code = TextAttribute("code")
  let price = TextAttribute("price")
  let agent = TextAttribute("agent")
  let isPerMl = Attribute<Bool>("isPerMl")
}

extension PriceItem {
  fileprivate var line: Price? {
    guard let code = self.code, let amount = Money(self.price ?? "") else { return nil }
    return try? Price(code: code, amount: amount, agent: self.agent, isPerMl: self.isPerMl)
  }
}
