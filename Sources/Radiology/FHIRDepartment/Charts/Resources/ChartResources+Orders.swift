internal import Items
internal import Records

extension ChartResources {
  private static let orderStatuses = [
    "PENDING": "active", "SCHEDULED": "active", "IN_PROGRESS": "active", "COMPLETED": "completed",
    "CANCELLED": "revoked",
  ]
  private static let priorities = ["ROUTINE": "routine", "URGENT": "urgent", "STAT": "stat"]

  func request(_ order: RecordItem) -> JSONValue {
    let status = order.code("orderStatus", among: Self.orderStatuses) ?? "unknown"
    let notes = order[list: "notes"].map { note in
      Make.object(["text": Make.text(note["text"]?.asWords)])?.setting(["time": Make.text(note["at"]?.asInstant)])
    }
    return resource(
      "ServiceRequest", id: chart.id(of: order),
      [
        "identifier": Make.list(numbers(of: order)),
        "status": .text(status == "active" && order.words("heldAt") != nil ? "on-hold" : status),
        "intent": .text("order"), "priority": Make.text(order.code("priority", among: Self.priorities)),
        "code": procedure(of: order), "encounter": visit(of: order),
        "occurrenceDateTime": Make.text(order.time("scheduledDate", "scheduledDatetime")),
        "authoredOn": Make.text(order.time("createdAt")), "requester": Make.named(order.words("orderingPhysician")),
        "reasonCode": Make.list([Make.concept(nil, text: order.words("clinicalIndication"))]), "note": Make.list(notes),
      ])
  }

  /// The table does not say which system a code is from.
  func procedure(of item: RecordItem?) -> JSONValue? {
    Make.concept(item?.code("procedureCode"), text: item?.words("procedureDescription"))
  }

  /// All that belongs to an order is found by these.
  func numbers(of order: RecordItem?) -> [JSONValue?] {
    let holders = order?.words("accessionNumber") == nil ? children(.study, of: order) : [order].compactMap(\.self)
    return holders.map(accession) + [
      Make.identifier(order?.words("placerNumber"), type: "PLAC", system: Make.ownSystems + "placer"),
      Make.identifier(order?.words("fillerNumber"), type: "FILL", system: Make.ownSystems + "filler"),
    ]
  }

  func accession(of item: RecordItem) -> JSONValue? {
    let inKey = item.key.sort.hasPrefix("STUDY#") ? String(item.key.sort.trimmingPrefix("STUDY#")).asWords : nil
    return Make.identifier(item.words("accessionNumber") ?? inKey, type: "ACSN", system: Make.ownSystems + "accession")
  }

  /// When the examination took place. An appointment counts only once the order is completed.
  func examined(_ order: RecordItem?) -> String? {
    order?.time("completedDate", "startedAt", "completedAt")
      ?? (order?["orderStatus"] == "COMPLETED" ? order?.time("scheduledDate", "scheduledDatetime") : nil)
  }
}
