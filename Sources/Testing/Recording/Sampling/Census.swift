internal import CallAnalysis
internal import Expressions
internal import Items
internal import TableKit

/// All that a recording remembers.
struct Census: Sendable {
  private static let refusals = ["ConditionalCheckFailed", "DuplicateItem"]
  private static let conflict = "TransactionConflict"

  private(set) var keys: [KeyCounts.Scope: KeyCounts] = [:]
  private(set) var entities: [String: Entities] = [:]
  /// Numbers of calls, by the reason.
  private(set) var leftOut: [String: Int] = [:]
  private(set) var unfinishedBatches = 0
  private var families: [Family] = []
  /// Places in ``families``, by operation, stem and outcome, and then by wording.
  private var places: [[String]: [Int: Int]] = [:]
  /// Numbers of calls that met a conflict. No family has them.
  private var conflicts: [RecordedKind: Int] = [:]
  private var designs: [TableDesign: String] = [:]
  private var heldBytes = 0

  mutating func leaveOut(_ reason: String) { leftOut[reason, default: 0] += 1 }

  /// - Parameter accesses: empty if the call could not be read.
  mutating func add(_ call: WaitingCall, _ accesses: [Access], _ answer: JSONValue) {
    guard answer != .null else { return leaveOut("they got no answer that could be read") }
    let codes = Self.errorCodes(answer)
    let errors = codes.filter { $0 != "None" && !Self.refusals.contains(where: $0.hasPrefix) }
    if let error = errors.first {
      if errors.allSatisfy({ $0.hasPrefix(Self.conflict) }) { countConflict(call.operation, accesses) }
      return leaveOut("they failed with \(error.filter(\.isLetter).prefix(60))")
    }
    guard call.operation != "SearchVectors" else { return leaveOut("a workload cannot search vectors") }
    guard !accesses.isEmpty else { return leaveOut("their tables or items could not be read") }
    guard hasRoom(forTablesOf: accesses) else {
      return leaveOut("the application uses more than \(RecordingLimits.tablesMax) tables")
    }
    if (answer["UnprocessedItems"] ?? answer["UnprocessedKeys"])?.fields.isEmpty == false { unfinishedBatches += 1 }
    var sample = Sample(accesses: accesses.map { identified($0) }, usage: Usage(call.body, answer))
    var isSound = true
    for place in accesses.indices {
      let isRefused = place < codes.count && codes[place] != "None"
      let outcome: Access.Outcome = isRefused ? .refused : answer["__type"] == nil ? .done : .cancelled
      if !end(&sample.accesses[place], outcome, answer, units: sample.usage.units) { isSound = false }
    }
    sample.usage.count(sample.accesses)
    guard let place = family(call.operation, sample.accesses, mayOpen: isSound) else {
      return leaveOut(isSound ? "there are too many kinds of calls" : "other calls changed their items meanwhile")
    }
    countKeys(call.operation, sample.accesses)
    sample.accesses = Self.condensed(sample.accesses)
    families[place].add(sample, isSound: isSound, heldBytes: &heldBytes)
  }

  /// The most frequent first.
  var patterns: [Pattern] {
    let all = families.groups(by: \.kind.operation).flatMap { families in
      let total = Usage(sumOf: families.map(\.usage))
      return families.flatMap { $0.patterns(among: total) }
    }
    var sorted = all.sorted { $0.recorded.calls > $1.recorded.calls }
    for place in sorted.indices { sorted[place].number = place }
    return sorted
  }

  /// Of all calls of the kind, from 0 to 100. Nil if none met a conflict.
  func conflictPercent(of kind: RecordedKind) -> Double? {
    guard let count = conflicts[kind] else { return nil }
    return 100 * Double(count) / Double(count + families.filter { $0.kind == kind }.sum(\.usage.calls))
  }

  private mutating func countConflict(_ operation: String, _ accesses: [Access]) {
    guard !accesses.isEmpty, hasRoom(forTablesOf: accesses) else { return }
    let kind = RecordedKind(operation, accesses.map { identified($0) })
    if conflicts[kind] != nil || conflicts.count < RecordingLimits.familiesMax { conflicts[kind, default: 0] += 1 }
  }

  private func hasRoom(forTablesOf accesses: [Access]) -> Bool {
    designs.count < RecordingLimits.tablesMax || accesses.allSatisfy { designs[$0.table] != nil }
  }

  /// With its table's name in the recording, and the kind of its key.
  private mutating func identified(_ access: Access) -> Access {
    var access = access
    access.table.name = name(of: access.table)
    var key = access.keyed
    if let bound = access.page.bound, let sort = access.source.sort.last { key[sort.name] = bound.value }
    access.entity = entities[access.table.name, default: Entities()].number(of: key, in: access.source)
    return access
  }

  /// A table that gets other keys or indexes counts as another table.
  private mutating func name(of table: TableDesign) -> String {
    if let known = designs[table] { return known }
    var name = table.name
    while designs.values.contains(name) { name += "_" }
    designs[table] = name
    return name
  }

  /// For each part, or for the whole call.
  private static func errorCodes(_ answer: JSONValue) -> [String] {
    if let reasons = answer["CancellationReasons"]?.elements { return reasons.map { $0["Code"]?.text ?? "None" } }
    if let type = answer["__type"]?.text?.split(separator: "#").last { return [String(type)] }
    return answer.list("Responses").map { $0["Error"]?["Code"]?.text ?? "None" }
  }

  private mutating func end(_ access: inout Access, _ outcome: Access.Outcome, _ answer: JSONValue, units: Double)
    -> Bool
  {
    var kinds = entities.removeValue(forKey: access.table.name) ?? Entities()
    defer { entities[access.table.name] = kinds }
    if access.isRange {
      let items = answer.list("Items").compactMap(\.attributeMap)
      access.readPage(answer, items: items, units: units)
      for item in items.prefix(5) where access.showsRows && access.source.included == nil {
        kinds.see(item, replacing: nil, in: access.table)
      }
      return true
    }
    if access.verb == .get, access.showsRows, let item = answer["Item"] { access.before = item.attributeMap }
    let isSound = access.end(outcome)
    if !isSound { access.after = access.before }
    if let item = access.after ?? access.before { kinds.see(item, replacing: access.before, in: access.table) }
    return isSound
  }

  private mutating func family(_ operation: String, _ accesses: [Access], mayOpen: Bool) -> Int? {
    let kind = RecordedKind(operation, accesses)
    let outcome = kind.outcome(of: accesses)
    let key = [operation, kind.stem] + outcome
    let known = places[key] ?? [:]
    if let place = known[kind.wording] { return place }
    guard mayOpen, known.count < RecordingLimits.wordingsMax, families.count < RecordingLimits.familiesMax else {
      return known.values.max()
    }
    places[key, default: [:]][kind.wording] = families.count
    families.append(Family(kind: kind, outcome: outcome))
    return families.count - 1
  }

  private mutating func countKeys(_ operation: String, _ accesses: [Access]) {
    for access in accesses where access.verb != .scan {
      for source in [access.source] + access.writtenIndexes {
        let scope = KeyCounts.Scope(operation, access, in: source)
        guard keys[scope] != nil || keys.count < RecordingLimits.keyCountersMax else { continue }
        keys[scope, default: KeyCounts()].add(
          partition: access.partition(in: source), item: access.table.key(of: access.keyed).hashValue)
      }
    }
  }

  /// Lets one part stand for all that cost the same.
  private static func condensed(_ accesses: [Access]) -> [Access] {
    guard accesses.count > 1 else { return accesses }
    let groups = accesses.groups { access -> [AnyHashable] in
      let indexes = access.table.indexes.map { index in
        [
          index.holds(access.after ?? access.keyed),
          index.keys.allSatisfy { access.before?[$0.name] == access.after?[$0.name] },
        ]
      }
      return [
        KeyCounts.Scope("", access, in: access.source), access.wording, access.outcome, access.writes ? indexes : [],
        access.before == access.after, (access.itemBytes - 1) / (access.verb == .get ? 4096 : 1024),
      ]
    }
    return groups.flatMap { group in
      Representatives.of(group, size: \.itemBytes).map { access, count in
        var access = access
        access.count = count
        access.sharesPartition =
          count > 1 && !access.source.sort.isEmpty && Set(group.map { $0.partition(in: $0.source) }).count < group.count
        return access
      }
    }
  }
}

extension Usage {
  fileprivate init(_ request: JSONValue, _ answer: JSONValue) {
    func bytes(_ json: JSONValue) -> Int {
      JSONValue.object(json.fields.filter { !$0.name.decoded.hasSuffix("ConsumedCapacity") }).serialized.count
    }
    self.init()
    let consumed = answer["ConsumedCapacity"].map { $0.elements ?? [$0] } ?? []
    (calls, units) = (1, consumed.sum { $0["CapacityUnits"]?.double ?? 0 })
    (requestBytes, answerBytes) = (bytes(request), bytes(answer))
  }

  fileprivate mutating func count(_ accesses: [Access]) {
    itemBytes = accesses.sum { $0.isRange ? $0.page.bytes : $0.itemBytes }
    turnover = (accesses.count { $0.target == .created }, accesses.count { $0.target == .deleted })
    if accesses.count == 1, let reversal = accesses[0].reversal { reversalBytes = reversal.itemBytes - itemBytes }
  }
}
