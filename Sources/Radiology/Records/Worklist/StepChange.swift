internal import HL7

/// What a performed step changes in one order. The order remembers the state that messages gave it, so a later message
/// works as if it had come first (``OrderDecision/Scanner``).
struct StepChange {
  let order: Order
  let set: WorkingSet
  let time: HL7Time

  func begin(_ step: PerformedStep) async throws {
    guard let state = order.orderStatus, state.isOpen else { return }
    order.openSteps = Array((order.openSteps + [StepLink([\.stepId: step.stepID])]).suffix(RecordLimits.openStepsMax))
    guard state.isBeforeStart else { return }
    order.orderStatus = .inProgress
    order.stateBeforeImages = state
    order.startedAt = time.iso
    try await list()
  }

  func complete(_ step: PerformedStep) async throws {
    order.openSteps.removeAll { $0.stepId == step.stepID }
    guard let state = order.orderStatus, state.isOpen else { return }
    order.statusBeforeScanner = order.stateBeforeImages ?? state
    order.stateBeforeImages = nil
    order.orderStatus = .completed
    order.statusAt = time.iso
    order.completedAt = time.iso
    // Images date the start by their arrival.
    order.startedAt = order.startedAt.map { min($0, time.iso) }
    order.serviceDate = step.serviceDate
    try await bill.doubts.close(.alreadyScanned)
    try await list()
    try await bill.update()
  }

  private var bill: OrderBill { OrderBill(order: order, set: set, time: .now) }

  /// Makes an order that only a scanner has completed one that has only begun, and credits it.
  func takeBackCompletion() async throws {
    guard let before = order.statusBeforeScanner else { return }
    order.statusBeforeScanner = nil
    order.orderStatus = .inProgress
    order.stateBeforeImages = before.isBeforeStart ? before : nil
    order.completedAt = nil
    order.serviceDate = nil
    try await bill.creditExamination()
  }

  /// For an order whose step was another patient's or order's. It returns to the worklist.
  ///
  /// - Returns: false unless only a scanner had completed it.
  func reopen() async throws -> Bool {
    guard order.orderStatus == .completed, order.statusBeforeScanner != nil else { return false }
    // A walk-in's start stood in for its appointment. It would keep the order on the list of a past day.
    if order.timeMs(of: \.scheduledDatetime) == 0, !order.statusHistory.isEmpty, order.requestedDatetime == nil {
      order.scheduledDatetime = nil
    }
    try await takeBackCompletion()
    order.statusAt = time.iso
    if order.stateBeforeImages == nil { try await list() } else { try await takeBackStart() }
    try await bill.update()
    try await bill.doubts.close(.withoutImages)
    return true
  }

  /// The examination is still to be done.
  func discontinue(_ step: PerformedStep, isMistaken: Bool) async throws {
    order.openSteps.removeAll { $0.stepId == step.stepID }
    if isMistaken {
      order.mistakenSeries = Array((order.mistakenSeries + step.series).suffix(RecordLimits.listedSeriesMax))
    }
    try await takeBackStart()
  }

  /// The order goes back, unless a message, another step or images that count have begun it.
  func takeBackStart() async throws {
    guard let state = order.stateBeforeImages, order.openSteps.isEmpty else { return }
    for id in order.studies.compactMap({ $0.studyId }) {
      guard ImagingStudy(try await set.look(at: ImagingStudy.key(id))).printed(\.seriesCount) == "0" else { return }
    }
    order.orderStatus = state
    order.stateBeforeImages = nil
    order.startedAt = nil
    try await list()
    guard order.timeMs(of: \.orderStatus) > 0, let accession = order.accessionNumber else { return }
    let study = try await set.item(Study.self, accession, of: order.patientID)
    if study.orderId == order.orderId { study.delete() }
  }

  /// Another application keeps the history and the other items of its own orders.
  private func list() async throws {
    if !order.statusHistory.isEmpty {
      order.statusHistory.append(
        StatusStep([\.status: order.text(\.orderStatus), \.at: time.iso, \.source: "scanner"]))
    }
    order.putOnWorklists(at: time)
    if order.timeMs(of: \.orderStatus) > 0 { try await set.updateStudy(of: order, at: time) }
  }
}
