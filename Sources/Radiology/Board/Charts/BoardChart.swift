internal import Digests
internal import ImageKit
internal import Items
internal import Records

/// One patient's items, and what pages get of them. Only attributes that are named here, in ``BoardStudies``, in
/// ``BoardClinical``, in ``BoardDoubts`` or in ``ShownAttributes`` leave the process.
struct BoardChart {
  static let openStatuses: [OrderState] = [.inProgress, .scheduled, .pending]

  private static let wallKey: HMAC256 = HMAC256(key: (0..<32).map { _ in UInt8.random(in: 0 ... .max) })

  let id: String
  var profile: Patient?
  /// Whether the patient may have more items than were read.
  private let isCut: Bool
  private let items: [ChartKind?: [RecordItem]]
  private let links: ImageLinks

  init(id: String, items: [RecordItem], links: ImageLinks) {
    self.id = id
    self.links = links
    profile = items.first { $0.key.sort == RecordKey.profileSort }.map { Patient($0) }
    isCut = items.count >= BoardLimits.chartItemsMax
    self.items = Dictionary(grouping: items.filter { Order(ofKind: $0)?.closedCopyOf == nil }, by: \.key.kind)
  }

  /// Keys are made from numbers that can be guessed. An alias tells nothing, and holds until the process ends.
  static func wallAlias(_ key: String) -> JSONValue {
    .string(Base64.encode(Array(wallKey.code(of: Array(key.utf8)).prefix(12))))
  }

  var mergedInto: String? { profile?.mergedInto?.nonEmpty }

  /// The patient with the orders that are open or unread, or have changed since a time. Nil if there are none.
  func cards(since: String) -> BoardCards? {
    let reports = index(Report.self, by: \.orderId)
    let encounters = index(Encounter.self, by: \.encounterId)
    let studies = studies
    var desk: [JSONValue] = []
    var wall: [JSONValue] = []
    for order in all(Order.self) {
      let report = order.orderId?.nonEmpty.flatMap { reports[$0] }
      guard Self.isOnBoard(order, report, since: since) else { continue }
      let encounter = order.encounterId?.nonEmpty.flatMap { encounters[$0] }
      var members = order.shown(ShownAttributes.wallOrder)
      members += report?.shown(ShownAttributes.wallReport) ?? []
      if report?.isWithdrawn == true { members += JSONValue.members(["isWithdrawn": .bool(true)]).fields }
      members += encounter?.shown(ShownAttributes.wallEncounter) ?? []
      let kinds = order.doubtKinds + (profile?.doubtKinds ?? [])
      let mark: JSONValue? = kinds.contains { $0.concern != .bill } ? .bool(true) : nil
      wall.append(
        JSONValue.object(members).setting([RecordKey.names.sort: Self.wallAlias(order.key.sort), "isDoubted": mark]))
      members += order.shownKey(bytesMax: BoardLimits.cardTextBytesMax) + order.shown(ShownAttributes.deskOrder)
      members += encounter?.shown(ShownAttributes.deskEncounter) ?? []
      members += report?.shown(ShownAttributes.deskReport, bytesMax: BoardLimits.detailBytesMax) ?? []
      if Precautions(for: order, in: encounter, of: profile).isPregnant {
        members += JSONValue.members(["isPregnant": .bool(true)]).fields
      }
      desk.append(
        JSONValue.object(members).setting(["images": studies.card(of: order), "doubts": BoardDoubts.card(kinds)]))
    }
    guard !desk.isEmpty || isCut else { return nil }
    let short: JSONValue = JSONValue(fields: ["id": Self.wallAlias(id), "name": .text(shortName)])
    return BoardCards(
      desk: person(with: clinical.card).setting(["orders": .array(desk)]).serialized,
      wall: short.setting(["orders": .array(wall)]).serialized, isCut: isCut)
  }

  /// A patient without cards may have some too.
  var openDoubts: [DoubtRow] { doubts.rows(of: person(with: [])) }

  private static func isOnBoard(_ order: Order, _ report: Report?, since: String) -> Bool {
    let isOpen = openStatuses.contains { $0 == order.orderStatus }
    let isUnread = order.orderStatus == .completed && report?.isRead != true
    return isOpen || isUnread || [order.updatedAt, report?.updatedAt].contains { $0 ?? "" >= since }
  }

  var timeline: JSONValue {
    let events = [ChartKind.encounter, .order, .report, .charge].flatMap { items[$0, default: []] }.map(Self.event)
    let versions = all(VersionItem.self).map {
      JSONValue.object($0.shown(ShownAttributes.reportVersion, bytesMax: .max))
    }
    return person(with: clinical.timeline).setting([
      "items": .array(events), "versions": .array(versions),
      "partial": isCut ? .bool(true) : nil, "documents": .array(documents), "studies": studies.timeline,
      "doubts": doubts.timeline,
    ])
  }

  /// Pages get all kinds in one shape, so any item is read both as an order and as a report.
  private static func event(_ item: RecordItem) -> JSONValue {
    let order = Order(item)
    let report = Report(item)
    var members = order.shown(ShownAttributes.wallOrder, bytesMax: .max)
    members += order.shownKey() + order.shown(ShownAttributes.event, bytesMax: .max)
    return JSONValue.object(members).setting([
      "steps": .array(order.statusHistory.map { $0.shown([\.status, \.at, \.source]) }),
      "notes": .array(order.notes.map { $0.shown([\.at, \.text]) }),
      "reasons": item.key.kind == .order ? BoardClinical.reasons(of: order) : nil,
      "isCredit": isCredit(Charge(item)) ? .bool(true) : nil,
      "addendumBytes": report.digits(\.addendumBytes).map { .text($0) },
      "backgroundBytes": report.digits(\.backgroundBytes).map { .text($0) },
      "radiologistName": item.key.kind == .report ? report.radiologistName.map { .text($0) } : nil,
      "versionCount": report.digits(\.versionCount).map { .text($0) },
      "hasOlderImpression": hasOlderImpression(report) ? .bool(true) : nil,
    ])
  }

  /// Pages get no amounts.
  private static func isCredit(_ entry: Charge) -> Bool {
    entry.has(\.credits) || entry.chargeAmount?.description.hasPrefix("-") == true
  }

  private var studies: BoardStudies { BoardStudies(studies: all(StudyImages.self), links: links) }

  private var doubts: BoardDoubts { BoardDoubts(all(Doubt.self), orders: all(Order.self)) }

  /// A report may have changed since its PDF was written.
  private var documents: [JSONValue] {
    let reports = index(Report.self, by: \.reportId)
    let documents = all(ChartDocument.self)
    let marks = documents.map { DocumentFile.mark($0.sha256 ?? "") }
    return zip(documents, marks).map { document, mark in
      let report = reports[document.reportId ?? ""]
      // The findings begin with a filed document only if the report has no text of its own.
      let findings = report?.findingsText ?? ""
      let isSentReport = findings.contains(mark) && marks.contains { findings.hasPrefix($0) }
      let revision = report.map { $0.digits(\.revision) ?? "0" }
      let isBehind = document.digits(\.reportRevision).map { $0 != revision } ?? false
      let isReplaced = document.documentStatus?.isValid == false
      return JSONValue.object(document.shown(ShownAttributes.document) + document.shownKey()).setting([
        "mayBeOutdated": .bool(isBehind && !isReplaced), "isSentReport": .bool(isSentReport),
        "version": document.digits(\.versionNumber).map { .text($0) },
      ])
    }
  }

  /// An earlier release kept the impression even if a correction brought the whole report as findings.
  private static func hasOlderImpression(_ report: Report) -> Bool {
    !report.has(\.versionCount) && report.timeMs(of: \.impressionText) < report.timeMs(of: \.findingsText)
  }

  private func all<Schema: ChartSchema>(_: Entity<Schema>.Type) -> [Entity<Schema>] {
    items[Schema.kind, default: []].map { Entity($0) }
  }

  /// Of several items with one value, the one that changed last.
  private func index<Schema: ChartSchema>(_ kind: Entity<Schema>.Type, by field: Entity<Schema>.TextField)
    -> [String: Entity<Schema>]
  {
    Dictionary(all(kind).map { ($0[field] ?? "", $0) }) { one, other in
      one.updatedAt ?? "" > other.updatedAt ?? "" ? one : other
    }
  }

  private var clinical: BoardClinical { BoardClinical(profile: profile, visits: all(Encounter.self)) }

  private func person(with members: [JSONValue.Member]) -> JSONValue {
    JSONValue.object((profile?.shown(ShownAttributes.person) ?? []) + members).setting(["id": .text(id)])
  }

  /// `Mül., J.` The word that marks made-up patients is skipped: they would all look alike.
  private var shortName: String {
    let family: Substring? = profile?.lastName?.split(separator: "-").first { $0 != "Synthetic" }
    let parts: [Substring?] = [family.map { $0.prefix($0.count > 3 ? 3 : 1) }, profile?.firstName?.nonEmpty?.prefix(1)]
    return parts.compactMap { $0 }.map { "\($0)." }.joined(separator: ", ")
  }
}

/// A patient on the board, as JSON for each kind of page.
struct BoardCards: Sendable {
  let desk: [UInt8]
  let wall: [UInt8]
  let isCut: Bool
}
