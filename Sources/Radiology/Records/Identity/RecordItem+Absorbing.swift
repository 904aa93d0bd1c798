internal import Items

extension RecordItem {
  /// Joins two items about one thing. Each attribute gets the value of the later message, or else keeps its own.
  func absorb(_ other: RecordItem) {
    let own: RecordItem = RecordItem(key, stored: attributes)
    attributes.merge(other.attributes) { kept, _ in kept }
    guard !own.isBlank else { return }
    for name: String in Array(attributes.keys) + (other.attributes["fieldTimes"]?.recordMembers ?? [:]).keys {
      let later: RecordItem = other.timeMs(of: name) > own.timeMs(of: name) ? other : own
      if later.timeMs(of: name) > 0 { set(name, later[name] ?? "", asOf: later.timeMs(of: name)) }
    }
    if self["encounterStatus"] != nil { joinCourses([own, other]) }
  }

  private func joinCourses(_ visits: [RecordItem]) {
    let byTime: [RecordItem] = visits.sorted { $0.timeMs(of: "encounterStatus") > $1.timeMs(of: "encounterStatus") }
    // Only a cancelled discharge opens a finished visit again.
    let reopens: Bool =
      byTime.map { $0["encounterStatus"] } == ["OPEN", "FINISHED"]
      && byTime[0][list: "statusHistory"].last?["event"].map { $0 != "ADT^A13" } == true
    let valid: RecordItem = byTime[reopens ? 1 : 0]
    for name: String in ["encounterStatus", "statusAt", "endedAt"] where valid.timeMs(of: "encounterStatus") > 0 {
      self[name] = valid[name]
    }
    if timeMs(of: "startedAt") == 0 { self["startedAt"] = visits.compactMap { $0["startedAt"] }.min() }
    self[list: "statusHistory"] = visits.flatMap { $0[list: "statusHistory"] }.sorted {
      $0["at"] ?? "" < $1["at"] ?? ""
    }
  }
}
