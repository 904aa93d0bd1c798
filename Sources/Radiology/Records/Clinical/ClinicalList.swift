internal import Items

/// What one segment says about an allergy or a diagnosis.
struct ClinicalStatement {
  enum Action {
    /// The segment has no action code. It is a line of the sender's present list.
    case listed
    case add
    case update
    case delete
  }

  /// An empty text deletes a detail.
  var entry: ClinicalEntry
  let action: Action

  var isEnding: Bool { entry.state == .removed || entry.state == .inactive }
}

/// The rules by which one message changes a list of allergies or diagnoses. A sender changes only its own entries.
struct ClinicalList {
  enum Trouble: CaseIterable {
    /// A later message has said otherwise.
    case late
    /// The entry that was to end is unknown.
    case unknown
    /// The entry has ended, but another one says the same.
    case stays
    /// Something was left out.
    case incomplete
  }

  private static var details: [ClinicalEntry.Member] {
    [\.name, \.kind, \.severity, \.reactions, \.certainty, \.onset, \.number]
  }

  private let subject: ClinicalSubject
  private(set) var entries: [ClinicalEntry]
  private(set) var troubles: Set<Trouble> = []
  private var bytes: Int
  /// The ids of the entries that this message has affirmed.
  private var affirmed: Set<String?> = []

  init(_ subject: ClinicalSubject, _ entries: [ClinicalEntry]) {
    self.subject = subject
    self.entries = entries
    bytes = entries.reduce(0) { $0 + $1.value.sizeBytes }
  }

  /// Endings come first. So an allergy stays if the message both deletes and lists it.
  mutating func apply(_ statements: [ClinicalStatement]) {
    let endings = statements.filter(\.isEnding).map(\.entry)
    let ended = Set(endings.flatMap { end(by: $0) })
    for statement in statements where !statement.isEnding { affirm(statement) }
    if entries.contains(where: { $0.state == .active && subject.key(of: $0).map(ended.contains) == true }) {
      troubles.insert(.stays)
    }
  }

  /// Takes the applied statements as the sender's whole list of their kinds, unless they have action codes.
  mutating func removeUnlisted(by statements: [ClinicalStatement]) {
    guard let message = statements.first?.entry, statements.allSatisfy({ $0.action == .listed }) else { return }
    for kind in Set(statements.map { $0.entry.kind ?? "" }) {
      let own = entries.indices.filter { entries[$0].source == message.source && entries[$0].kind ?? "" == kind }
      // If the message is late, a later list has replaced it already.
      let laterList = own.map { entries[$0] }.filter { $0.number == nil && $0.state == .active && $0.isAfter(message) }
      for place in own where entries[place].state == .active && !entries[place].isAfter(message) {
        if !affirmed.contains(entries[place].id) || !laterList.isEmpty { setStatus(at: place, .removed, by: message) }
      }
    }
  }

  /// Adds the entries of a merged patient. All stay apart: a deletion in one chart says nothing about the other.
  mutating func join(_ others: [ClinicalEntry]) {
    let known = Set(entries)
    for entry in others where !known.contains(entry) { append(entry, bytesMax: 2 * RecordLimits.clinicalListBytesMax) }
  }

  /// Returns the keys of what the sender meant to end.
  private mutating func end(by new: ClinicalEntry) -> [String] {
    var places = matches(of: new)
    if places.isEmpty, let renamed = renamed(new) { places = [renamed] }
    let keys = (places.map { entries[$0] } + [new]).compactMap(subject.key(of:))
    if places.isEmpty {
      if new.state == .removed { troubles.insert(.unknown) }
      append(new)
    }
    for place in places {
      if !entries[place].isAfter(new) {
        setStatus(at: place, new.state, by: new)
      } else if entries[place].state == .active {
        troubles.insert(.late)
      }
    }
    return keys
  }

  private mutating func affirm(_ statement: ClinicalStatement) {
    let new = statement.entry
    let places = matches(of: new)
    if let place = places.first(where: { entries[$0].state == new.state }) ?? places.first {
      return update(at: place, by: new)
    }
    guard new.label != nil else {
      troubles.insert(.incomplete)
      return
    }
    // An update may correct the allergen itself. It cannot turn an allergy into "none known".
    let corrected = statement.action == .update && new.state == .active ? sole(\.number, of: new) : nil
    if let corrected, !affirmed.contains(entries[corrected].id) {
      if entries[corrected].isAfter(new) {
        troubles.insert(.late)
        return
      }
      setStatus(at: corrected, .removed, by: new)
    }
    append(new)
    affirmed.insert(new.id)
  }

  private mutating func update(at place: Int, by new: ClinicalEntry) {
    let old = entries[place]
    let isLate = old.isAfter(new)
    if isLate, old.state != new.state { troubles.insert(.late) }
    if !isLate { setStatus(at: place, new.label == nil && old.state == .noneKnown ? .noneKnown : new.state, by: new) }
    var entry = entries[place]
    // A late message only fills gaps.
    for member in Self.details where !isLate || old[dynamicMember: member] == nil {
      if let text = new[dynamicMember: member] { entry[dynamicMember: member] = text.isEmpty ? nil : text }
    }
    if new.code != nil, old.code == nil || (new.system != nil && !isLate) {
      entry.code = new.code
      entry.system = new.system
    }
    entry.firstAt = [old.firstAt, new.firstAt].compactMap(\.self).min()
    if !affirmed.insert(old.id).inserted, !isLate { Self.keepGravest(of: old, in: &entry) }
    let growth = entry.value.sizeBytes - entries[place].value.sizeBytes
    guard growth <= 0 || bytes + growth <= RecordLimits.clinicalListBytesMax else {
      troubles.insert(.incomplete)
      return
    }
    bytes += growth
    entries[place] = entry
  }

  /// Some senders repeat an allergy for each of its reactions, and a diagnosis for each of its kinds.
  private static func keepGravest(of earlier: ClinicalEntry, in entry: inout ClinicalEntry) {
    let reactions = ClinicalFact.distinct(earlier.reactionList + entry.reactionList)
    entry.reactions = reactions.isEmpty ? nil : reactions.joined(separator: "\n")
    let severities = [earlier.severity, entry.severity]
    entry.severity = AllergySeverity.allCases.map(\.rawValue).first { severities.contains($0) } ?? entry.severity
    if earlier.kind == ClinicalKind.final.rawValue { entry.kind = earlier.kind }
  }

  private func matches(of new: ClinicalEntry) -> [Int] {
    let key = subject.key(of: new)
    return entries.indices.filter { place in
      let old = entries[place]
      guard old.source == new.source, old.number == nil || new.number == nil || old.number == new.number else {
        return false
      }
      if new.state == .noneKnown, old.state == .active { return false }
      guard let key, let oldKey = subject.key(of: old) else { return old.number != nil && old.number == new.number }
      return key == oldKey || (old.code != nil && old.code == new.code && (old.name == nil || new.name == nil))
    }
  }

  /// The entry that the sender now calls by another name.
  private func renamed(_ new: ClinicalEntry) -> Int? {
    if let place = sole(\.number, of: new) { return place }
    guard new.system != nil, let place = sole(\.code, of: new), entries[place].system == new.system else { return nil }
    return entries[place].number == nil || new.number == nil ? place : nil
  }

  /// Some senders give all entries one number. Then it means none of them.
  private func sole(_ member: ClinicalEntry.Member, of new: ClinicalEntry) -> Int? {
    guard let value = new[dynamicMember: member] else { return nil }
    let places = entries.indices.filter {
      entries[$0].source == new.source && entries[$0][dynamicMember: member] == value && entries[$0].state != .removed
    }
    return places.count == 1 ? places[0] : nil
  }

  private mutating func setStatus(at place: Int, _ status: ClinicalStatus, by message: ClinicalEntry) {
    bytes -= entries[place].value.sizeBytes
    entries[place].status = status.rawValue
    entries[place].at = message.at
    bytes += entries[place].value.sizeBytes
  }

  /// Removed entries make room for others.
  private mutating func append(_ new: ClinicalEntry, bytesMax: Int = RecordLimits.clinicalListBytesMax) {
    var entry = new
    for member in Self.details where entry[dynamicMember: member] == "" { entry[dynamicMember: member] = nil }
    let size = entry.value.sizeBytes
    while bytes + size > bytesMax {
      guard let place = entries.firstIndex(where: { $0.state == .removed }) else {
        if entry.state != .removed { troubles.insert(.incomplete) }
        return
      }
      bytes -= entries.remove(at: place).value.sizeBytes
    }
    bytes += size
    entries.append(entry)
  }
}

extension ClinicalEntry {
  fileprivate func isAfter(_ other: ClinicalEntry) -> Bool { self.at ?? "" > other.at ?? "" }
}
