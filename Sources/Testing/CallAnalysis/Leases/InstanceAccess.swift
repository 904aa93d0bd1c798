/// One run of one instance. A restart knows nothing of what the run before it held.
struct InstanceRun: Hashable, Sendable {
  var instance: Int
  var run: Int
}

/// What one call of an instance asked of one item.
struct InstanceAccess: Sendable {
  private static let secondsPerDay = 86_400.0
  /// A signature has whole seconds, so the present time can seem to be up to one second ahead.
  static let clockStepSeconds = 1.0

  /// No lease is shorter.
  private static let slowSeconds = 1.0

  let actor: InstanceRun
  let operation: String
  var from: Double
  var to: Double
  let ending: CallEnding
  let access: ItemAccess
  /// A condition on this item, or on another one of its transaction, could have stopped it.
  let isConditional: Bool
  /// The time of its signature, in seconds since 1970.
  let senderClock: Double

  var item: Int { access.item }
  var table: String { access.use.table.name }
  var isWrite: Bool { access.action != .read }
  var hasWritten: Bool { isWrite && ending == .done }
  /// A whole lease may have passed before or after the moment at which it took effect.
  var isSlow: Bool { to - from >= Self.slowSeconds }
  var names: Set<String> { access.changed.union(access.values.keys) }
  /// Equal for writes that probably come from one line of the application.
  var shape: Int { digestOf(table, access.action, names, access.tested) }
  var hasExpiry: Bool { access.values.keys.contains(where: setsExpiry) }

  func setsExpiry(_ name: String) -> Bool { secondsAhead(name) ?? 0 >= Self.clockStepSeconds }

  /// How far the time that it writes is ahead of the sender's own clock. Nil if the value is no time.
  func secondsAhead(_ name: String) -> Double? {
    guard let time = access.values[name]?.clockSeconds else { return nil }
    let isTimeOfDay = time < Self.secondsPerDay
    return isTimeOfDay ? (time - senderClock).remainder(dividingBy: Self.secondsPerDay) : time - senderClock
  }

  /// Whether this write of a holder gives up what `take` has taken, instead of renewing it.
  func releases(_ take: InstanceAccess) -> Bool {
    if access.action == .delete { return true }
    return take.access.values.contains { name, _ in clears(name, of: take) } || !hasExpiry && setsFlag(unlike: take)
  }

  /// Whether it removes an owner's name, or ends an expiry.
  private func clears(_ name: String, of take: InstanceAccess) -> Bool {
    guard access.isWhole || access.changed.contains(name), !access.accumulated.contains(name) else { return false }
    // A shorter lease cannot be told from the present time.
    if take.secondsAhead(name) ?? 0 >= 2 * Self.clockStepSeconds { return !setsExpiry(name) }
    return take.access.values[name]?.isName == true && access.values[name]?.form ?? .blank == .blank
  }

  private func setsFlag(unlike take: InstanceAccess) -> Bool {
    access.values.contains { name, value in value.form == .word && value != take.access.values[name] }
  }

  /// Whether it changes only times and the version that it tests.
  func onlyRenews(_ previous: InstanceAccess) -> Bool {
    names.allSatisfy { name in
      let value = access.values[name]
      let isKept = value != nil && value == previous.access.values[name]
      return isKept || value?.clockSeconds != nil || access.tested.contains(name)
    }
  }
}
