internal import HL7

private struct LedgerCurrencySchema: ItemSchema {
  static let key = RecordKey("HL7#LEDGER", "CURRENCY")

  let currency = TextAttribute("currency")
}

private typealias LedgerCurrency = Entity<LedgerCurrencySchema>

extension ChartChange {
  func bill(of order: Order) -> OrderBill { OrderBill(order: order, set: set, time: time) }

  /// The ledger adds up bare amounts. So the first currency that a charge names holds for the table.
  func checkCurrencies() async throws {
    for segment in message.segments where segment.name == "OBR" || (segment.name == "FT1" && type == "DFT") {
      let field = (segment.name == "OBR" ? segment[23] : ChargeSegment.price(in: segment))[1, 2]
      guard let currency = try identifierText(field)?.uppercased() else { continue }
      if let known = LedgerCurrency(try await set.look(at: LedgerCurrencySchema.key)).currency {
        if known != currency { throw field.fault(.unknownValue, "the ledger has another currency; convert the amount") }
      } else {
        let ledger = LedgerCurrency(try await set.item(LedgerCurrencySchema.key))
        ledger.entityType = "LEDGER"
        ledger.currency = currency
      }
    }
  }

  /// Each FT1 becomes an entry of its order.
  func postCharges(_ group: HL7Message, of patient: Patient, in encounter: String?) async throws {
    var seen: [[String]] = []
    for transaction in try group.groups(of: "FT1") {
      let charge = try ChargeSegment(transaction["FT1"])
      let order = try await order(of: transaction, in: group, of: patient, in: encounter)
      if order.procedureCode == "", charge.kind == .charge {
        try copy(
          [\.procedureCode: charge.procedure[1], \.procedureDescription: charge.procedure[2]], to: order,
          by: stamp(.copy))
      }
      let identity = [order.id] + charge.identity(in: envelope.id)
      seen.append(identity)
      let bill = bill(of: order)
      var content = try await content(of: charge, in: bill, identity: identity + ["\(seen.count { $0 == identity })"])
      // Each sender has its own ids.
      let isOthersID = order.postings.contains {
        $0.posting == content.posting && $0.sender ?? envelope.sender != envelope.sender
      }
      if isOthersID { content.posting = RecordKey.digest([content.posting ?? "", envelope.sender]) }
      if let warning = try await bill.post(charge, content) { warn("\(charge.segment[2].place): \(warning)") }
      if isOthersID || charge.segment[2].isEmpty { try await bill.doubtIfRepeated(content) }
      try await bill.reviewBalance()
      if order.procedureCorrectedAt != nil { try await set.updateNotices(of: order) }
    }
  }

  /// Finds the order of an FT1, and applies what the message says about it.
  private func order(of transaction: HL7Message, in group: HL7Message, of patient: Patient, in encounter: String?)
    async throws -> Order
  {
    let leading = group.segments.prefix { $0.name != "FT1" }
    let common = leading.contains { ["ORC", "OBR"].contains($0.name) } ? group.orders.first : nil
    let isAmbiguous = ["ORC", "OBR"].contains { name in leading.count { $0.name == name } > 1 }
    let filler = transaction["FT1"][23][1].text
    guard filler != nil || transaction.orders.count == 1 || (transaction.orders.isEmpty && !isAmbiguous) else {
      throw transaction["FT1"][23].fault(.missingField, "the charge may belong to several orders; name one here")
    }
    let named = group.orders.first { filler != nil && OrderFields(group: $0).filler[1].text == filler }
    let own = named ?? transaction.orders.first ?? (filler == nil ? common : nil)
    let fields = OrderFields(group: own ?? transaction, referrer: transaction)
    let order = try await order(fields, of: patient.patientID)
    guard order.text(\.orderStatus) != nil || fields.control[5].text == "CM" else {
      let advice = filler == nil ? "" : ", or name its placer number in ORC-2"
      throw fields.filler.or(fields.placer).fault(
        .unknownKey, "the order is unknown; send it before its charges\(advice)")
    }
    try await OrderChange(fields, of: order, beside: group, by: self).apply(in: encounter)
    return order
  }

  private func content(of charge: ChargeSegment, in bill: OrderBill, identity: [String]) async throws -> ChargeCopy {
    guard let day = try day(charge.segment[4]) ?? bill.order.serviceDate else {
      throw charge.segment[4].fault(.missingField, "the date of the service is missing")
    }
    let code = try bounded(charge.procedure[1].text, as: \ChargeSchema.procedureCode, from: charge.procedure)
    var content = ChargeCopy([
      \.amount: (charge.kind == .credit ? -charge.amount : charge.amount).description,
      \.procedureCode: code ?? bill.order.procedureCode, \.serviceDate: day, \.posting: RecordKey.digest(identity),
      \.sender: envelope.sender,
      \.modifiers: try bounded(charge.modifiers, RecordLimits.identifierLengthMax, charge.segment[26]),
    ])
    // An earlier release stored no modifiers. Its entry with this posting and amount is this very charge.
    guard let modifiers = charge.modifiers else { return content }
    let isStored = try await bill.entries().contains {
      $0.posting == content.posting && $0.chargeAmount == content.number
    }
    if !isStored || bill.order.postings.contains(where: { $0.posting == content.posting }) {
      content.posting = RecordKey.digest(identity + [modifiers])
    }
    return content
  }
}
