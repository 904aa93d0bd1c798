internal import HL7

/// What images change in an order. It names studies by their digests, so that one residency rule covers their UIDs.
extension WorkingSet {
  func addStudy(_ id: String, to key: RecordKey) async throws {
    let order = Order(try await item(key))
    order.studies.append(StudyLink([\.studyId: id]))
    order.beginByImages(at: .now)
    if order.doubtKinds.contains(.withoutImages) {
      try await doubts(of: order).close(.withoutImages)
      try await updateNotices(of: order)
    }
    if order.imagesRejectedAt != nil { try await noteRejection(at: nil, in: order) }
    try await lendStudyUID(to: order)
  }

  /// For a study with series that a scanner made by mistake. Only its other series begin the order.
  func reviseStart(of key: RecordKey, hasImages: Bool) async throws {
    let order = Order(try await item(key))
    guard hasImages else { return try await StepChange(order: order, set: self, time: .now).takeBackStart() }
    guard order.orderStatus?.isBeforeStart == true else { return }
    order.beginByImages(at: .now)
    try await lendStudyUID(to: order)
  }

  /// The order keeps its state.
  func removeStudy(_ id: String, from key: RecordKey, isRejected: Bool = false) async throws {
    let order = Order(try await item(key))
    guard order.exists else { return }
    order.studies.removeAll { $0.studyId == id }
    if isRejected, order.studies.isEmpty { try await noteRejection(at: .now, in: order) }
    try await lendStudyUID(to: order)
  }

  /// - Parameter time: nil if the order has images again.
  private func noteRejection(at time: HL7Time?, in order: Order) async throws {
    order.imagesRejectedAt = time?.iso
    let report = try await report(of: order)
    guard report.exists else { return }
    let others = OrderNotice.shown(in: report).filter { $0 != .imagesRejected }
    OrderNotice.show(others + (time == nil ? [] : [.imagesRejected]), of: order, in: report)
  }

  /// An order and its report get the UID of the first study, unless they have one of their own.
  private func lendStudyUID(to order: Order) async throws {
    func isReplaceable(_ uid: String?) -> Bool { uid.map { RecordKey.digest([$0]) == order.lentStudy } ?? true }
    if isReplaceable(order.dicomStudyUid) {
      let first = order.studies.first?.studyId
      var uid: String?
      if let first { uid = ImagingStudy(try await item(ImagingStudy.key(first))).dicomStudyUid }
      if uid?.count ?? 0 > RecordLimits.lengthMax(of: Order.schema.dicomStudyUid) { uid = nil }
      let report = try await item(Report.self, Order.reportID(for: order.id), of: order.patientID)
      if report.exists, isReplaceable(report.dicomStudyUid) { report.dicomStudyUid = uid }
      order.dicomStudyUid = uid
      order.lentStudy = first
    }
    // Another application keeps the items of its own orders.
    if order.timeMs(of: \.orderStatus) > 0 { try await updateStudy(of: order, at: .now) }
  }
}

/// Images show that an examination has begun, but not that it has ended. A message or a scanner's step completes it.
extension Order {
  /// The state that messages have given an order which images or a scanner have begun. Later messages are judged by it.
  var stateBeforeImages: OrderState? {
    get { self.orderStatus == .inProgress ? self.statusBeforeImages : nil }
    nonmutating set { self.statusBeforeImages = newValue }
  }

  fileprivate func beginByImages(at time: HL7Time) {
    guard let state = self.orderStatus, state.isBeforeStart else { return }
    self.orderStatus = .inProgress
    self.startedAt = time.iso
    stateBeforeImages = state
    if !self.statusHistory.isEmpty {
      self.statusHistory.append(
        StatusStep([\.status: OrderState.inProgress.rawValue, \.at: time.iso, \.source: "images"]))
    }
    putOnWorklists(at: time)
  }

  /// Hands the order back to messages, which know its start better. Returns when its images came.
  func takeStartByImages() -> String? {
    guard stateBeforeImages != nil else { return nil }
    let start = self.startedAt
    self.startedAt = nil
    stateBeforeImages = nil
    return start
  }
}
