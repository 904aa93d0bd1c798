internal import HL7

/// What a report's readers must know about its order. The raw values are lines of `reportNotice`.
enum OrderNotice: String, CaseIterable {
  case reassigned = "Moved. This examination was first filed under another patient."
  case resultCancelled = "Cancelled. The sender has cancelled this result."
  case cancellationAsked = "Order cancelled. The sender has cancelled the order, but not this report."
  case otherProcedure = "Another procedure. The report and its order name different ones."
  case procedureCorrected = "Procedure corrected. The examination had another name before."
  case otherCodeBilled = "Check the bill. It lacks the corrected procedure's code."
  case imagesRejected = "Images rejected. Their sender has rejected all images of this examination."

  /// - Parameter billedCodes: those of the order's open billing entries.
  static func all(of order: Order, beside report: Report, billedCodes: [String?]) -> [OrderNotice] {
    allCases.filter { notice in
      switch notice {
      case .reassigned: order.reassignedAt != nil
      case .resultCancelled: order.resultCancelledAt != nil && !report.hasText
      case .cancellationAsked: report.hasText && (order.cancellationAskedAt != nil || order.orderStatus == .cancelled)
      case .otherProcedure: report.hasText && ProcedureName(report).contradicts(ProcedureName(order))
      case .procedureCorrected: order.procedureCorrectedAt != nil
      case .otherCodeBilled: !billedCodes.isEmpty && !billedCodes.contains(order.procedureCode)
      case .imagesRejected: order.imagesRejectedAt != nil
      }
    }
  }

  static func shown(in report: Report) -> [OrderNotice] {
    (report.reportNotice ?? "").split(separator: "\n").compactMap { OrderNotice(rawValue: String($0)) }
  }

  /// Replaces these notices, and those of the order's doubts. The others stay first and last, where ``ChartChange`` looks for them.
  static func show(_ notices: [OrderNotice], of order: Order, in report: Report) {
    var lines = (report.reportNotice ?? "").split(separator: "\n").map(String.init)
    let marked = DoubtKind.ranked(DoubtKind.allCases, about: DoubtKind.Concern.atScanner)
    lines.removeAll { OrderNotice(rawValue: $0) != nil || marked.map(\.explanation).contains($0) }
    let doubts = order.doubtKinds.filter(marked.contains).map(\.explanation)
    lines.insert(contentsOf: doubts, at: lines.first == EarlierReports.patientNotice ? 1 : 0)
    let place = lines.last == EarlierReports.notice ? lines.count - 1 : lines.count
    lines.insert(contentsOf: notices.map(\.rawValue), at: place)
    report.reportNotice = lines.isEmpty ? nil : lines.joined(separator: "\n")
  }
}

extension WorkingSet {
  /// Tells the readers of the order's report what has become of the order.
  func updateNotices(of order: Order) async throws {
    let report = try await report(of: order)
    guard report.exists else { return }
    let bill = OrderBill(order: order, set: self, time: .now)
    let billed = order.procedureCorrectedAt == nil ? [] : try await bill.openEntries().filter { $0.entryKind == nil }
    let notices = OrderNotice.all(of: order, beside: report, billedCodes: billed.map(\.procedureCode))
    let names = [order.procedureDescription ?? order.procedureCode, report.reportedProcedure ?? report.reportedCode]
    try await doubts(of: order).keep(
      .otherProcedure, while: notices.contains(.otherProcedure),
      detail: names.compactMap(\.self).joined(separator: "; "))
    try await doubts(of: order).keep(.reportOfCancelledOrder, while: notices.contains(.cancellationAsked))
    OrderNotice.show(notices, of: order, in: report)
    // Filing follows reports, and prints the order's procedure if the report names none.
    if order.item.hasChanged([Order.schema.procedureCorrectedAt]) { report.revision += 1 }
  }
}
