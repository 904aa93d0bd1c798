internal import Items
internal import Records

extension ChartResources {
  private static let orderStatuses: [OrderState: String] = [
    .pending: "active", .scheduled: "active", .inProgress: "active", .completed: "completed", .cancelled: "revoked",
  ]
  private static let priorities = ["ROUTINE": "routine", "URGENT": "urgent", "STAT": "stat"]

  func request(_ order: Order) -> JSONValue {
    let status = order.code(\.orderStatus, among: Self.orderStatuses) ?? "unknown"
    let notes = order.notes.map { note in
      Make.object(["text": Make.text(note.text?.asWords)])?.setting(["time": Make.text(note.at?.asInstant)])
    }
    let reasons =
      [Make.concept(nil, text: order.words(\.clinicalIndication))] + order.diagnoses.map(ClinicalResources.concept)
    let doubts = ChartDoubts(order.doubtKinds)
    return resource(
      "ServiceRequest", id: chart.id(of: order),
      [
        "meta": doubts.meta, "identifier": Make.list(numbers(of: order)),
        "status": .text(status == "active" && order.words(\.heldAt) != nil ? "on-hold" : status),
        "intent": .text("order"), "priority": Make.text(order.code(\.priority, among: Self.priorities)),
        "code": procedure(of: order), "encounter": visit(of: order),
        "occurrenceDateTime": Make.text(order.time(\.scheduledDate, \.scheduledDatetime)),
        "authoredOn": Make.text(order.time(\.createdAt)), "requester": Make.named(order.words(\.orderingPhysician)),
        "reasonCode": Make.list(reasons), "note": Make.list(doubts.notes + notes),
      ])
  }

  /// The table does not say which system a code is from.
  func procedure(of item: Entity<some ExaminationSchema>?) -> JSONValue? {
    Make.concept(item?.code(\.procedureCode), text: item?.words(\.procedureDescription))
  }

  /// All that belongs to an order is found by these.
  func numbers(of order: Order?) -> [JSONValue?] {
    let accessions =
      if let order, order.words(\.accessionNumber) != nil { [accession(of: order)] } else {
        children(Study.self, of: order).map { accession(of: $0) }
      }
    return accessions + [
      Make.identifier(order?.words(\.placerNumber), type: "PLAC", system: Make.ownSystems + "placer"),
      Make.identifier(order?.words(\.fillerNumber), type: "FILL", system: Make.ownSystems + "filler"),
    ]
  }

  func accession(of item: Entity<some ExaminationSchema>) -> JSONValue? {
    let inKey = Study(ofKind: item.item)?.id.asWords
    return Make.identifier(item.words(\.accessionNumber) ?? inKey, type: "ACSN", system: Make.ownSystems + "accession")
  }

  /// When the examination took place. An appointment counts only once the order is completed.
  func examined(_ order: Order?) -> String? {
    order?.time(\.completedDate, \.startedAt, \.completedAt)
      ?? (order?.orderStatus == .completed ? order?.time(\.scheduledDate, \.scheduledDatetime) : nil)
  }
}
