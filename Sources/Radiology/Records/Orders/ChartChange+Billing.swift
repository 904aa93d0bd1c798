internal import HL7
internal import Items

extension ChartChange {
  /// A completed order with a charge gets one billing entry. From then on the entry belongs to the billing office.
  func bill(_ order: RecordItem) async throws {
    guard order["serviceDate"] != nil, let amount = order["charge"].flatMap(Charge.amount) else { return }
    let entry = try await entry(Self.billID(of: order), of: order)
    if entry.attributes["chargeAmount"] == nil {
      for name in ["procedureCode", "serviceDate"] { entry[name] = order[name] }
      entry.attributes["chargeAmount"] = .number(amount)
    } else if ["charge", "procedureCode"].contains(where: { order[$0] != order.stored?[$0]?.recordText }),
      entry.attributes["chargeAmount"] != .number(amount) || entry["procedureCode"] != order["procedureCode"]
    {
      warn("OBR-23: the order is already billed; correct its bill with a DFT message")
    }
  }

  /// The ledger adds up bare amounts. So the first currency that a charge names holds for the table.
  func checkCurrencies() async throws {
    let key = RecordKey("HL7#LEDGER", "CURRENCY")
    for segment in message.segments where segment.name == "OBR" || (segment.name == "FT1" && type == "DFT") {
      let field = (segment.name == "OBR" ? segment[23] : segment[11].or(segment[12]))[1, 2]
      guard let currency = try identifierText(field)?.uppercased() else { continue }
      if let known = try await set.look(at: key)["currency"] {
        if known != currency { throw field.fault(.unknownValue, "the ledger has another currency; convert the amount") }
      } else {
        let ledger = try await set.item(key)
        (ledger["entityType"], ledger["currency"]) = ("LEDGER", currency)
      }
    }
  }

  /// Each FT1 becomes a billing entry of its order.
  func postCharges(_ group: HL7Message, of patient: RecordItem, in encounter: String?) async throws {
    let leading = group.segments.prefix { $0.name != "FT1" }
    let common = leading.contains { ["ORC", "OBR"].contains($0.name) } ? group.orders.first : nil
    let isAmbiguous = ["ORC", "OBR"].contains { name in leading.count { $0.name == name } > 1 }
    var seen: [[String]] = []
    for transaction in try group.groups(of: "FT1") {
      let charge = try Charge(transaction["FT1"])
      let filler = charge.segment[23][1].text
      let named = group.orders.first { filler != nil && OrderFields(group: $0).filler[1].text == filler }
      guard filler != nil || transaction.orders.count == 1 || (transaction.orders.isEmpty && !isAmbiguous) else {
        throw charge.segment[23].fault(.missingField, "the charge may belong to several orders; name one here")
      }
      let own = named ?? transaction.orders.first ?? (filler == nil ? common : nil)
      let fields = OrderFields(group: own ?? transaction, referrer: transaction)
      let order = try await order(fields, of: patient.patientID)
      guard order["orderStatus"] != nil || fields.control[5].text == "CM" else {
        throw fields.filler.or(fields.placer).fault(.unknownKey, "the order is unknown; send it before its charges")
      }
      try await update(order, fields, in: encounter, beside: group)
      if order["procedureCode"] == "" {
        try copy(
          ["procedureCode": charge.procedure[1], "procedureDescription": charge.procedure[2]], to: order, asOf: 0)
      }
      let identity = [
        order["orderId"] ?? "", charge.segment[2][1].text ?? envelope.id, charge.procedure[1].text ?? "",
        "\(charge.isCredit)",
      ]
      seen.append(identity)
      let turn = "\(seen.count { $0 == identity })"
      let credit = RecordKey.digest(Array(identity.dropLast()) + ["true", turn])
      try await post(charge, as: RecordKey.digest(identity + [turn]), undoneBy: credit, to: order)
    }
  }

  private func post(_ charge: Charge, as posting: String, undoneBy credit: String, to order: RecordItem) async throws {
    let amount = AttributeValue.number(charge.amount)
    // OBR-23 and an FT1 may both state the charge for the examination itself. It is billed once.
    let main = try await set.item(RecordKey(patient: order.patientID, "BILLING#\(Self.billID(of: order))"))
    let further = try await set.item(RecordKey(patient: order.patientID, "BILLING#t-\(posting)"))
    let isExamination =
      [7, 25].contains { charge.segment[$0][1].text == order["procedureCode"] }
      || order["charge"].flatMap(Charge.amount) == charge.amount
    let isMain = main["posting"].map { $0 == posting } ?? (isExamination && !charge.isCredit && !further.exists)
    let entry = try await entry(isMain ? Self.billID(of: order) : "t-\(posting)", of: order)
    defer { entry["posting"] = posting }
    // It may be a repeat, or be billed anew.
    if entry["posting"] != nil, !charge.isCredit,
      try await set.item(RecordKey(patient: order.patientID, "BILLING#t-\(credit)")).exists
    {
      throw charge.segment[2].fault(.duplicateKey, "this charge was credited; to bill it again, give it a new id")
    }
    if entry["posting"] != nil || entry["paymentStatus"] != "PENDING" {
      if entry.attributes["chargeAmount"] == amount { return warn("\(charge.segment[2].place): it was already billed") }
      throw charge.segment[11].fault(.duplicateKey, "this charge was billed with another amount")
    }
    guard let day = try day(charge.segment[4]) ?? order["serviceDate"] else {
      throw charge.segment[4].fault(.missingField, "the date of the service is missing")
    }
    let code = try bounded(charge.procedure[1].text, RecordLimits.lengthMax(of: "procedureCode"), charge.procedure)
    (entry["serviceDate"], entry["procedureCode"]) = (day, code ?? order["procedureCode"])
    entry.attributes["chargeAmount"] = amount
  }

  private func entry(_ id: String, of order: RecordItem) async throws -> RecordItem {
    let entry = try await entity("BILLING", id, of: order.patientID)
    guard entry.stored == nil else { return entry }
    for name in ["orderId", "encounterId"] { entry[name] = order[name] }
    (entry["transactionId"], entry["paymentStatus"]) = (id, "PENDING")
    return entry
  }

  private static func billID(of order: RecordItem) -> String { "t\((order["orderId"] ?? "").dropFirst())" }
}
