internal import HL7

/// A technologist may take the wrong entry from the worklist. Its order is then completed and billed, but was never done.
struct WrongEntry {
  let study: ImagingStudy
  let set: WorkingSet

  /// For an order that the study has left. If a person took off its only images, the right ones may still come.
  func doubt(_ order: Order) async throws {
    if order.studies.isEmpty { try await set.doubts(of: order).close(.alreadyScanned) }
    guard study.refuses(order), order.orderStatus == .completed, order.studies.isEmpty else { return }
    try await set.doubts(of: order).raise(.withoutImages, cause: study.studyId)
    try await set.updateNotices(of: order)
  }

  /// For a study that a person has given to other orders than its images name. That is the proof.
  ///
  /// - Parameter right: the orders that have it now. The scanner may have done the wrong order's procedure, so they stay open.
  func reopenOrders(for right: [Order]) async throws {
    for found in try await namedOrders() where found.orderStatus == .completed && found.studies.isEmpty {
      let order = Order(try await set.item(found.key))
      // A message that has completed it may know of an examination without images here.
      if try await !StepChange(order: order, set: set, time: .now).reopen() {
        try await set.doubts(of: order).raise(.withoutImages, cause: study.studyId)
        try await set.updateNotices(of: order)
      }
      for waiting in right where waiting.orderStatus?.isOpen == true {
        try await set.doubts(of: Order(try await set.item(waiting.key))).raise(.alreadyScanned, cause: study.studyId)
      }
    }
  }

  /// The orders whose numbers or UID the images have. One that only shares a mistyped accession number is not among them.
  private func namedOrders() async throws -> [Order] {
    let label = ImageLabel(study)
    let fields: [Order.TextField] = label.accession == nil ? [] : [\.accessionNumber]
    let lookup = try await OrderLookup(label.accession ?? "", as: fields, in: set)
    var orders: [Order] = []
    for patient in try await lookup.patients(beside: label.number ?? "", of: label.issuers) {
      let chart = try await set.look(atChartOf: patient.patientID, filter: Order.with(\.orderStatus)).all(Order.self)
      let isOwnNumber = label.accession != nil && patient.hasNumber(label.number ?? "")
      orders += chart.filter { order in
        let isNamed = order.isNamed(byStudy: study.studyId ?? "") || study.requests.contains { $0.names(order) }
        return isNamed || study.refuses(order) || (isOwnNumber && order.accessionNumber == label.accession)
      }
    }
    return orders
  }
}
