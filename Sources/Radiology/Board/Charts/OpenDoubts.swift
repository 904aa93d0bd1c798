internal import Items
internal import OS

/// An open doubt, as the list shows it.
struct DoubtRow: Equatable, Sendable {
  let isOfBill: Bool
  let since: String
  let json: JSONValue

  /// Clinical doubts come before those of bills, and then the newest come first.
  func comesBefore(_ other: DoubtRow) -> Bool { isOfBill == other.isOfBill ? since > other.since : other.isOfBill }
}

/// The open doubts of all charts. They have a bound of their own, so that a backlog of them takes no card's place.
struct OpenDoubts {
  /// By patient, in the list's order.
  private var rows: [String: [DoubtRow]] = [:]
  /// Whether the table may have more.
  private var isPartial = false
  /// Pages read the list again when this changes.
  private(set) var version = EpochTime.nowMs * 1_000

  var patients: Set<String> { Set(rows.keys) }

  var list: JSONValue {
    let all = rows.sorted { $0.key < $1.key }.flatMap(\.value).sorted { $0.comesBefore($1) }
    return .members([
      "doubts": .array(all.prefix(BoardLimits.listedRowsMax).map(\.json)), "count": .integer(all.count),
      "more": .bool(isPartial),
    ])
  }

  mutating func show(_ new: [DoubtRow], of patient: String) {
    let sorted = new.sorted { $0.comesBefore($1) }
    guard sorted != rows[patient, default: []] else { return }
    rows[patient] = sorted.isEmpty ? nil : sorted
    version += 1
    guard rows.count > BoardLimits.doubtsMax, let last = rows.max(by: { $0.value[0].comesBefore($1.value[0]) }) else {
      return
    }
    rows[last.key] = nil
    isPartial = true
  }

  mutating func note(isPartial: Bool) {
    if isPartial != self.isPartial { version += 1 }
    self.isPartial = isPartial
  }

  mutating func forget() {
    rows = [:]
    version += 1
  }
}
