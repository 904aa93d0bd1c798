internal import Digests
internal import Items

/// One patient's items, and what pages get of them. Only attributes that are named here leave the process.
struct BoardChart: Sendable {
  static let keyPrefix: String = "PATIENT#"
  static let openStatuses: [String] = ["IN_PROGRESS", "SCHEDULED", "PENDING"]

  /// What a display in a corridor may know of an order.
  private static let wallAttributes: [StaticString] = [
    "orderStatus", "modality", "priority", "createdAt", "updatedAt", "scheduledDatetime", "startedAt",
    "completedAt", "cancelledAt", "scheduledDate", "heldAt",
  ]
  private static let timelineAttributes: [StaticString] =
    wallAttributes + [
      "SK", "orderId", "procedureDescription", "procedureCode", "accessionNumber", "encounterStatus", "department",
      "location", "reportStatus", "impressionText", "paymentStatus", "findingsText", "reportNotice", "amendedAt",
      "reportId", "reportedCode", "reportedProcedure", "clinicalIndication", "completedDate",
    ]
  private static let wallKey: HMAC256 = HMAC256(key: (0..<32).map { _ in UInt8.random(in: 0 ... .max) })

  let id: String
  /// Whether the patient may have more items than were read.
  private let isCut: Bool
  /// In DynamoDB's JSON, by the first word of the sort key.
  private var items: [String: [JSONValue]]

  init(id: String, items: [JSONValue]) {
    self.id = id
    isCut = items.count >= BoardLimits.chartItemsMax
    self.items = Dictionary(grouping: items) { String($0.attributeText("SK")?.prefix { $0 != "#" } ?? "") }
  }

  /// Keys are made from numbers that can be guessed. An alias tells nothing, and holds until the process ends.
  static func wallAlias(_ key: String) -> JSONValue {
    .string(Base64.encode(Array(wallKey.code(of: Array(key.utf8)).prefix(12))))
  }

  var profile: JSONValue {
    get { items["PATIENT"]?.first { $0.attributeText("SK") == "PATIENT#PROFILE" } ?? .null }
    set { items["PATIENT"] = [newValue] }
  }

  var mergedInto: String? { profile.attributeText("mergedInto") }

  /// The patient with the orders that are open or unread, or have changed since a time. Nil if there are none.
  func cards(since: String) -> BoardCards? {
    let reports: [String: JSONValue] = index("REPORT", by: "orderId")
    let orders = items["ORDER", default: []].filter { order in
      let status = order.attributeText("orderStatus") ?? ""
      let report = order.attributeText("orderId").flatMap { reports[$0] } ?? .null
      let isUnread = status == "COMPLETED" && !["FINAL", "AMENDED"].contains(report.attributeText("reportStatus"))
      return isUnread || Self.openStatuses.contains(status)
        || [order, report].contains { $0.attributeText("updatedAt") ?? "" >= since }
    }
    guard !orders.isEmpty || isCut else { return nil }
    let encounters: [String: JSONValue] = index("ENCOUNTER", by: "encounterId")
    var (desk, wall): ([JSONValue], [JSONValue]) = ([], [])
    for order in orders {
      let report: JSONValue = order.attributeText("orderId").flatMap { reports[$0] } ?? .null
      let encounter: JSONValue = order.attributeText("encounterId").flatMap { encounters[$0] } ?? .null
      let shared: [JSONValue.Member] =
        order.picking(Self.wallAttributes) + report.picking(["reportStatus", "finalizedAt"])
        + encounter.picking(["encounterStatus"])
      let details: [JSONValue.Member] = order.picking([
        "SK", "procedureDescription", "procedureCode", "accessionNumber",
      ])
      wall.append(JSONValue.object(shared).setting(["SK": Self.wallAlias(order.attributeText("SK") ?? "")]))
      let card = JSONValue.object(shared + details + encounter.picking(["location"]) + report.picking(["reportNotice"]))
      desk.append(card.setting(["images": studies.card(of: order)]))
    }
    let short: JSONValue = JSONValue(fields: ["id": Self.wallAlias(id), "name": .text(shortName)])
    return BoardCards(
      desk: person.setting(["orders": .array(desk)]).serialized,
      wall: short.setting(["orders": .array(wall)]).serialized, isCut: isCut)
  }

  var timeline: JSONValue {
    let shown: [JSONValue] = ["ENCOUNTER", "ORDER", "REPORT", "BILLING"].flatMap { items[$0, default: []] }.map {
      item in
      JSONValue.object(item.picking(Self.timelineAttributes, bytesMax: .max)).setting([
        "steps": item.entries(of: "statusHistory", ["status", "at", "source"]),
        "notes": item.entries(of: "notes", ["at", "text"]),
        "addendumBytes": item["addendumBytes"]?["N"], "versionCount": item["versionCount"]?["N"],
        "hasOlderImpression": Self.hasOlderImpression(item) ? .bool(true) : nil,
      ])
    }
    let versions = items["VERSION", default: []].map {
      JSONValue.object(
        $0.picking(
          ["versionOf", "versionStatus", "statusAt", "source", "findingsText", "impressionText"], bytesMax: .max))
    }
    return person.setting([
      "items": .array(shown), "versions": .array(versions), "notStored": profile["notStored"]?["S"],
      "partial": isCut ? .bool(true) : nil, "documents": .array(documents), "studies": studies.timeline,
    ])
  }

  private var studies: BoardStudies { BoardStudies(items: items["IMAGES", default: []]) }

  /// A report may have changed since its PDF was written.
  private var documents: [JSONValue] {
    let reports = index("REPORT", by: "reportId")
    return items["DOCUMENT", default: []].map { item in
      let report = reports[item.attributeText("reportId") ?? ""]
      // The findings begin with a document only if the report has no text of its own.
      let findings = report?.attributeText("findingsText") ?? ""
      let mark = "[Document \((item.attributeText("sha256") ?? "").prefix(12)) "
      let isSentReport = findings.hasPrefix("[Document ") && findings.contains(mark)
      let revision = report.map { $0["revision"]?["N"]?.text ?? "0" }
      let isBehind = item["reportRevision"]?["N"]?.text.map { $0 != revision } ?? false
      let isReplaced = ["SUPERSEDED", "WITHDRAWN"].contains(item.attributeText("documentStatus"))
      return JSONValue.object(item.picking(["documentKind", "documentStatus", "title", "orderId", "createdAt"]))
        .setting([
          "SK": item["SK"]?["S"], "mayBeOutdated": .bool(isBehind && !isReplaced), "isSentReport": .bool(isSentReport),
          "version": item["versionNumber"]?["N"],
        ])
    }
  }

  /// An earlier release kept the impression even if a correction brought the whole report as findings.
  private static func hasOlderImpression(_ report: JSONValue) -> Bool {
    func ms(_ name: StaticString) -> Int { report["fieldTimes"]?["M"]?[name]?["N"]?.text.flatMap { Int($0) } ?? 0 }
    return report["versionCount"] == nil && ms("impressionText") < ms("findingsText")
  }

  /// Of several items with one value, the one that changed last.
  private func index(_ kind: String, by name: StaticString) -> [String: JSONValue] {
    Dictionary(items[kind, default: []].map { ($0.attributeText(name) ?? "", $0) }) { one, other in
      one.attributeText("updatedAt") ?? "" > other.attributeText("updatedAt") ?? "" ? one : other
    }
  }

  private var person: JSONValue {
    JSONValue.object(profile.picking(["firstName", "lastName", "mrn", "recordNumber", "dateOfBirth"]))
      .setting(["id": .text(id)])
  }

  /// `Mül., J.` The word that marks made-up patients is skipped: they would all look alike.
  private var shortName: String {
    let family: Substring? = profile.attributeText("lastName")?.split(separator: "-").first { $0 != "Synthetic" }
    let parts: [Substring?] = [
      family.map { $0.prefix($0.count > 3 ? 3 : 1) }, profile.attributeText("firstName")?.prefix(1),
    ]
    return parts.compactMap { $0 }.map { "\($0)." }.joined(separator: ", ")
  }
}

/// A patient on the board, as JSON for each kind of page.
struct BoardCards: Sendable {
  let desk: [UInt8]
  let wall: [UInt8]
  let isCut: Bool
}

extension JSONValue {
  /// A string attribute of an item; nil if it is missing or empty.
  func attributeText(_ name: StaticString) -> String? { self[name]?["S"]?.text.flatMap { $0.isEmpty ? nil : $0 } }

  /// The patient whom an item or a key belongs to.
  var boardPatient: String? {
    guard let key: String = attributeText("PK"), key.hasPrefix(BoardChart.keyPrefix) else { return nil }
    return String(key.dropFirst(BoardChart.keyPrefix.count))
  }

  func entries(of list: StaticString, _ names: [StaticString]) -> JSONValue {
    .array((self[list]?["L"]?.elements ?? []).map { .object($0["M"]?.picking(names, bytesMax: .max) ?? []) })
  }

  func picking(_ names: [StaticString], bytesMax: Int = BoardLimits.cardTextBytesMax) -> [Member] {
    names.compactMap { (name: StaticString) -> Member? in
      guard case .string(var text)? = self[name]?["S"], !text.isEmpty else { return nil }
      if text.count > bytesMax {
        text = Array("\(String(decoding: text[..<bytesMax], as: UTF8.self).dropLast())…".utf8)
      }
      return Member(name: name.withUTF8Buffer { Array($0) }, value: .string(text))
    }
  }
}
