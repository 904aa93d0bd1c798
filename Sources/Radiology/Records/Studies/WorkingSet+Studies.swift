internal import HL7

/// What images change in an order. It names studies by their digests, so that one residency rule covers their UIDs.
extension WorkingSet {
  func addStudy(_ id: String, to key: RecordKey) async throws {
    let order = try await item(key)
    order[list: "studies"].append(["studyId": id])
    order.beginByImages(at: .now)
    try await lendStudyUID(to: order)
  }

  /// The order keeps its state.
  func removeStudy(_ id: String, from key: RecordKey) async throws {
    let order = try await item(key)
    guard order.exists else { return }
    order[list: "studies"].removeAll { $0["studyId"] == id }
    try await lendStudyUID(to: order)
  }

  /// An order and its report get the UID of the first study, unless they have one of their own.
  private func lendStudyUID(to order: RecordItem) async throws {
    let name = "dicomStudyUid"
    func isReplaceable(_ uid: String?) -> Bool { uid.map { RecordKey.digest([$0]) == order["lentStudy"] } ?? true }
    if isReplaceable(order[name]) {
      let first = order[list: "studies"].first?["studyId"]
      var uid: String? = if let first { try await item(StudyChange.key(first))[name] } else { nil }
      if uid?.count ?? 0 > RecordLimits.lengthMax(of: name) { uid = nil }
      let report = try await item(RecordKey(order.key.partition, "REPORT#r\(order.orderID.dropFirst())"))
      if report.exists, isReplaceable(report[name]) { report[name] = uid }
      (order[name], order["lentStudy"]) = (uid, first)
    }
    // Another application keeps the items of its own orders.
    if order.timeMs(of: "orderStatus") > 0 { try await updateStudy(of: order, at: .now) }
  }
}

/// Images show that an examination has begun, but not that it has ended. Only a message completes and bills an order.
extension RecordItem {
  /// The state that messages have given an order which images have begun. Later messages are judged by it.
  var stateBeforeImages: OrderState? {
    get {
      self["orderStatus"] == OrderState.inProgress.rawValue ? self["statusBeforeImages"].flatMap(OrderState.init) : nil
    }
    set { self["statusBeforeImages"] = newValue?.rawValue }
  }

  fileprivate func beginByImages(at time: HL7Time) {
    guard let state = self["orderStatus"].flatMap(OrderState.init), state.isBeforeStart else { return }
    let begun = OrderState.inProgress.rawValue
    (self["orderStatus"], self["startedAt"], stateBeforeImages) = (begun, time.iso, state)
    if !self[list: "statusHistory"].isEmpty {
      self[list: "statusHistory"].append(["status": begun, "at": time.iso, "source": "images"])
    }
    putOnWorklists(at: time)
  }

  /// Hands the order back to messages, which know its start better. Returns when its images came.
  func takeStartByImages() -> String? {
    guard stateBeforeImages != nil else { return nil }
    defer { (self["startedAt"], stateBeforeImages) = (nil, nil) }
    return self["startedAt"]
  }
}
