internal import Items

/// Who says something about an attribute, and when by its own clock.
///
/// Clocks of different senders are never compared. A sender's own times order its messages. Between senders, the message
/// that arrives later counts, and ``Entity/wasOverruledAgainstClocks(in:by:)`` tells when that needs a second look.
struct Stamp {
  enum Weight {
    /// It may be stale, as the patient's name in an order. It fills in what nobody has stated.
    case copy
    /// It places the order or registers the patient. So it precedes all other messages.
    case opening
    case statement
    /// It changes what the opening said. So it follows that, whatever their times.
    case correction
  }

  let sender: String
  let ms: Int
  let weight: Weight
}

extension RecordItem {
  /// For each sender and attribute, the time of its last message about it. An opening's time is negative.
  private static let senderTimesName = "senderTimes"

  /// Sets an attribute unless the stamp is late. Nil leaves it alone, and an empty text deletes it.
  func set(named name: String, _ change: String?, by stamp: Stamp) {
    guard let change, !isLate(stamp, for: name) else { return }
    overwrite(named: name, change, at: stamp.weight == .copy ? 0 : stamp.ms)
    if stamp.weight != .copy { note(stamp.weight == .opening ? -stamp.ms : stamp.ms, of: stamp.sender, for: name) }
  }

  fileprivate func isLate(_ stamp: Stamp, for name: String) -> Bool {
    let own = signedMs(of: stamp.sender, for: name)
    return switch stamp.weight {
    case .copy: timeMs(named: name) > 0
    case .opening: abs(own) > stamp.ms || allSignedMs(for: name).contains { $0 > 0 }
    case .statement: abs(own) > stamp.ms
    case .correction: own > stamp.ms
    }
  }

  /// 0 if only others have set it. A time without a sender is an earlier release's, and counts as everybody's own.
  fileprivate func signedMs(of sender: String, for name: String) -> Int {
    guard !allSignedMs(for: name).isEmpty else { return timeMs(named: name) }
    return Int(stored: Self.members(of: senderTimes[Array(sender.utf8)])[Array(name.utf8)])
  }

  fileprivate func allSignedMs(for name: String) -> [Int] {
    let key = Array(name.utf8)
    return senderTimes.elements.map { Int(stored: Self.members(of: $0.value)[key]) }.filter { $0 != 0 }
  }

  fileprivate func note(_ ms: Int, of sender: String, for name: String) {
    var times = Self.members(of: senderTimes[Array(sender.utf8)])
    times[Array(name.utf8)] = ms.stored
    senderTimes[Array(sender.utf8)] = .map(times)
  }

  private var senderTimes: AttributeMap {
    get { Self.members(of: attributes[Self.senderTimesName]) }
    set { attributes[Self.senderTimesName] = .map(newValue) }
  }
}

extension Entity {
  /// Sets the attribute unless the stamp is late. Nil leaves it alone, and an empty text deletes it.
  func set(_ field: TextField, _ change: String?, by stamp: Stamp) {
    item.set(named: Self.name(field), change, by: stamp)
  }

  /// For a status. The caller has decided that the step is allowed, so the stamp is never late.
  func force<Word: SingleContent & RawRepresentable<String>>(_ field: Field<Word?>, to word: Word, by stamp: Stamp) {
    let name = Self.name(field)
    item.note(max(stamp.ms, timeMs(of: field, by: stamp.sender)), of: stamp.sender, for: name)
    item.overwrite(named: name, word.rawValue, at: max(stamp.ms, timeMs(of: field)))
  }

  func isLate<Value>(_ stamp: Stamp, for field: Field<Value>) -> Bool { item.isLate(stamp, for: Self.name(field)) }

  /// The time of this sender's last message about the attribute. 0 if there was none.
  func timeMs<Value>(of field: Field<Value>, by sender: String) -> Int {
    abs(item.signedMs(of: sender, for: Self.name(field)))
  }

  /// Whether another sender has stated it.
  func isShared<Value>(_ field: Field<Value>, with sender: String) -> Bool {
    let name = Self.name(field)
    return item.allSignedMs(for: name).count > (item.signedMs(of: sender, for: name) == 0 ? 0 : 1)
  }

  /// Whether another sender may have set the present value. Two senders' messages may have the same time.
  func mayBeFromAnother<Value>(_ field: Field<Value>, than sender: String) -> Bool {
    let ms = timeMs(of: field)
    return timeMs(of: field, by: sender) != ms || item.allSignedMs(for: Self.name(field)).count { abs($0) == ms } > 1
  }

  /// Whether the message that placed the order or registered the patient has set the present value.
  func isFromOpening<Value>(_ field: Field<Value>) -> Bool {
    item.allSignedMs(for: Self.name(field)).max() ?? 0 < 0
  }

  /// Whether the message has changed a value that, by the clocks, was the newer one.
  func wasOverruledAgainstClocks<Value>(in field: Field<Value>, by stamp: Stamp) -> Bool {
    guard let before = asRead else { return false }
    return before.text(field) != text(field) && before.timeMs(of: field) > stamp.ms
  }
}
