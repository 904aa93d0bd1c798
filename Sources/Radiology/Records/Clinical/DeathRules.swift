/// Decides between two statements about a patient's death.
///
/// Many systems send "alive" for everybody. So a death is taken back only by its own sender, or by the facility that
/// registered the patient if it was reported from elsewhere.
struct DeathRules {
  /// The profile's `registeredBy`.
  let registrar: String?

  /// The entry after a message that says `DECEASED` or `ALIVE`. An empty `diedAt` deletes the time.
  func entry(_ known: DeathEntry?, after new: DeathEntry) -> DeathEntry? {
    if new.state == .deceased { return death(known, after: new) }
    guard new.source != nil else { return known }
    guard let known, known.state != nil else { return new }
    guard mayOverrule(new, known), !Self.isOwnLater(known, than: new) else { return known }
    var alive = new
    if known.state != .alive { alive.status = DeathStatus.retracted.rawValue }
    return alive
  }

  /// A death in either chart holds, unless the survivor's was taken back since. A duplicate's "alive" says little.
  static func entry(of survivor: DeathEntry?, mergedWith old: DeathEntry?) -> DeathEntry? {
    guard var survivor, survivor.state != nil else { return old }
    guard var old, old.state == .deceased else { return survivor }
    if survivor.state == .deceased {
      survivor.diedAt = survivor.diedAt ?? old.diedAt
      return survivor
    }
    if survivor.state == .retracted, isLater(survivor, than: old) { return survivor }
    old.at = max(old.at ?? "", survivor.at ?? "")
    return old
  }

  private func death(_ known: DeathEntry?, after new: DeathEntry) -> DeathEntry? {
    var result = new
    if let known, known.state == .deceased {
      let replaces = new.source != nil && mayOverrule(new, known) && !Self.isOwnLater(known, than: new)
      if !replaces { result = known }
      result.diedAt = replaces ? new.diedAt ?? known.diedAt : known.diedAt ?? new.diedAt
    } else if let known {
      let isStaleCopy = new.source == nil && known.state == .retracted
      if isStaleCopy || (Self.isOwnLater(known, than: new) && mayOverrule(known, new)) { return known }
    }
    if result.diedAt == "" { result.diedAt = nil }
    return result
  }

  private func mayOverrule(_ one: DeathEntry, _ other: DeathEntry) -> Bool {
    other.source == nil || one.source == other.source || (isRegistrar(one) && !isRegistrar(other))
  }

  private func isRegistrar(_ entry: DeathEntry) -> Bool {
    registrar.map { entry.source?.hasSuffix("@\($0)") == true } ?? false
  }

  /// The clocks of different senders prove nothing.
  private static func isOwnLater(_ one: DeathEntry, than other: DeathEntry) -> Bool {
    one.source == other.source && isLater(one, than: other)
  }

  private static func isLater(_ one: DeathEntry, than other: DeathEntry) -> Bool { one.at ?? "" > other.at ?? "" }
}
