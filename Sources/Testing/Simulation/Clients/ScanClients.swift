import Coordinator
import Environment
import Expressions
import Items
import Messages

/// Clients that go through the whole table, page after page, with a filter that refuses nothing. Each record that was there
/// before a scan began has to appear in it, once, wherever its pages end.
final class ScanClients: SimulationCheck {
  private let region: SimulatedRegion
  private let records: RecordClients
  private var random: SeededRandom
  private var isRunning = false
  private var underWay = 0
  private var violations: [Violation] = []

  private static let restMax: UInt64 = 3_000_000_000
  private static let filter = SimulatedTable.isBelow(.max)

  init(_ region: SimulatedRegion, records: RecordClients, seed: UInt64) {
    self.region = region
    self.records = records
    random = SeededRandom(seed: seed)
  }

  func begin() {
    isRunning = true
    rest()
  }

  func stop() { isRunning = false }

  var isIdle: Bool { underWay == 0 }

  func judge() -> [Violation] { violations }

  private func rest() {
    guard isRunning else { return }
    region.cluster.schedule(after: Span(nanoseconds: 1 + random.below(Self.restMax))) { [self] in
      if isRunning { scan() }
    }
  }

  private func scan() {
    let table = region.table.id
    var all = RangeRead(
      lower: RowKey(table: table, hash: 0), upper: RowKey(table: TableID(table.rawValue + 1), hash: 0),
      consistent: true, filter: Self.filter)
    if random.chance(1, in: 2) { all.limit = UInt32(1 + random.below(200)) }
    page(all, wanted: records.storedKeys, seen: [])
  }

  private func page(_ read: RangeRead, wanted: Set<String>, seen: Set<String>) {
    underWay += 1
    region.cluster.submit(.scan(read), via: random.index(region.cluster.options.coordinators)) { [self] outcome in
      underWay -= 1
      // A scan that is refused ends there.
      guard case .page(let page) = outcome else { return rest() }
      var seen = seen
      for item in page.items {
        guard case .string(let key)? = try? item.value(named: Array("PK".utf8)) else { continue }
        let name = String(decoding: key, as: UTF8.self)
        if !seen.insert(name).inserted { violate("a scan shows an item twice") }
      }
      guard let last = page.last else { return end(missing: wanted.subtracting(seen).count) }
      var next = read
      next.lower = RowKey(bytes: last.bytes + [0])
      self.page(next, wanted: wanted, seen: seen)
    }
  }

  private func end(missing: Int) {
    if missing > 0 { violate("a scan lacks \(missing) records that were there before it began") }
    rest()
  }

  private func violate(_ text: String) {
    region.cluster.trace.note(region.cluster.now, "VIOLATION", text)
    violations.append(Violation(.linearizability, text))
  }
}
