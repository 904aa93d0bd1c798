import Environment
import Items

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// A table whose items move between owners, take each other's keys and unique values, lose their parents and are
/// sometimes no rows at all; and a plain model of the rows that PostgreSQL must have in the end.
struct RandomShop {
  static let mapping = """
    tables:
      - table: customer
        pk: C#{customer}
        sk: PROFILE
        key: customer_id
        columns:
          - {name: customer_id, part: customer, type: number}
          - {name: email, attribute: email}
          - {name: level, attribute: level, type: integer}
      - table: slot
        pk: SLOTS
        sk: "{at}"
        key: at
        columns:
          - {name: at, part: at, type: timestamp}
          - {name: level, attribute: level, type: integer}
      - table: orders
        pk: C#{customer}
        sk: ORDER#{order}
        key: order_id
        columns:
          - {name: order_id, part: order}
          - {name: customer_id, part: customer, type: number}
          - {name: at, attribute: at, type: timestamp}
          - {name: level, attribute: level, type: integer}
      - table: line
        pk: C#{customer}
        sk: LINE#{line}
        key: line_id
        columns:
          - {name: line_id, attribute: lineId}
          - {name: order_id, attribute: orderId}
          - {name: level, attribute: level, type: integer}

    """

  static let tables = """
    CREATE TABLE customer (customer_id numeric(12, 2) PRIMARY KEY, email varchar(20) UNIQUE NOT NULL, level int);
    CREATE TABLE slot (at timestamptz PRIMARY KEY, level int);
    CREATE TABLE orders (order_id text PRIMARY KEY, customer_id numeric(12, 2) NOT NULL REFERENCES customer,
      at timestamptz REFERENCES slot, level int);
    CREATE TABLE line (line_id text PRIMARY KEY, order_id text NOT NULL REFERENCES orders, level int);
    """

  struct Written {
    var item: AttributeMap
    var at: Int
  }

  private var random: SeededRandom
  private var step = 0
  private(set) var items: [[UInt8]: Written] = [:]

  init(seed: UInt64) { random = SeededRandom(seed: seed) }

  mutating func below(_ bound: Int) -> Int { Int(random.below(UInt64(bound))) }

  /// Several changes have one time, as streams tell whole seconds.
  private var time: Int { 1_700_000_000 + step / 3 }

  // MARK: Writing

  /// One change of the table, as its stream tells it; nil where nothing was there to delete.
  mutating func change() -> ReceivedRecord? {
    let isRemoval = below(3) == 0
    if isRemoval, !items.isEmpty {
      let id = items.keys.sorted { $0.lexicographicallyPrecedes($1) }[below(items.count)]
      return write(items[id]!.item, isRemoval: true)
    }
    return write(anyItem())
  }

  mutating func write(_ item: AttributeMap, isRemoval: Bool = false) -> ReceivedRecord? {
    let id = ItemIdentity(item, of: TestBench.shape)!.id
    let old = items[id]?.item
    if isRemoval, old == nil { return nil }
    step += 1
    items[id] = isRemoval ? nil : Written(item: item, at: time)
    return ReceivedRecord(step, old: old, new: isRemoval ? nil : item, createdAt: time)
  }

  private mutating func anyItem() -> AttributeMap {
    // A text where a number belongs: such an item is no row.
    let level: AttributeValue = below(10) == 0 ? .text("high") : .number(Number(below(1_000)))
    let owner = "C#\(below(4))"
    switch below(5) {
    case 0: return AttributeMap(["PK": owner, "SK": "PROFILE", "email": "e\(below(4))"]).with("level", level)
    case 1: return AttributeMap(["PK": "SLOTS", "SK": Self.slot(below(3))]).with("level", level)
    case 2, 3:
      let order = AttributeMap(["PK": owner, "SK": "ORDER#o\(below(4))"]).with("level", level)
      return below(2) == 0 ? order : order.with("at", Self.slot(below(3)))
    default:
      let texts = ["PK": owner, "SK": "LINE#\(below(3))", "lineId": "l\(below(5))", "orderId": "o\(below(4))"]
      return AttributeMap(texts).with("level", level)
    }
  }

  private static func slot(_ number: Int) -> String { "2026-01-0\(number + 1)T08:00:00Z" }

  /// Ends what has no single right outcome: items that are no rows, and customers with one e-mail address.
  mutating func mend() -> [ReceivedRecord] {
    var emails: Set<String> = []
    var records: [ReceivedRecord] = []
    for id in items.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      var item = items[id]!.item
      var isRight = true
      if Self.number(item) == nil {
        item = item.with("level", .number(Number(7)))
        isRight = false
      }
      let email = Self.text(item, "email")
      if !email.isEmpty, !emails.insert(email).inserted {
        item = item.with("email", "own\(Self.text(item, "PK"))")
        isRight = false
      }
      if !isRight, let record = write(item) { records.append(record) }
    }
    return records
  }

  // MARK: The model

  struct Outcome: Equatable {
    /// `table key parents level`
    var rows: [String]
    var parked: Int
    var rivals: Int
  }

  /// Each row is the item that was written last among those with its key, and is there if its parents are.
  var expected: Outcome {
    var newest: [String: [String: (id: [UInt8], written: Written)]] = [:]
    var rivals = 0
    for (id, written) in items {
      let (table, key) = Self.row(written.item)
      if let other = newest[table]?[key] {
        rivals += 1
        let isOlder =
          written.at == other.written.at
          ? id.lexicographicallyPrecedes(other.id) : written.at < other.written.at
        if isOlder { continue }
      }
      newest[table, default: [:]][key] = (id, written)
    }
    func all(_ table: String) -> [(key: String, item: AttributeMap)] {
      newest[table, default: [:]].map { ($0.key, $0.value.written.item) }
    }
    let (customers, slots) = (all("customer"), all("slot"))
    let orders = all("orders").filter { _, item in
      let slot = Self.text(item, "at")
      return customers.contains { $0.key == Self.owner(item) } && (slot.isEmpty || slots.contains { $0.key == slot })
    }
    let lines = all("line").filter { _, item in orders.contains { $0.key == Self.text(item, "orderId") } }
    func level(_ item: AttributeMap) -> String { Self.number(item).map(String.init) ?? "none" }
    let rows =
      customers.map { "customer \($0) \(Self.text($1, "email")) \(level($1))" }
      + slots.map { "slot \($0.prefix(10)) \(level($1))" }
      + orders.map { "orders \($0) \(Self.owner($1)) \(Self.text($1, "at").prefix(10)) \(level($1))" }
      + lines.map { "line \($0) \(Self.text($1, "orderId")) \(level($1))" }
    return Outcome(rows: rows.sorted(), parked: items.count - rivals - rows.count, rivals: rivals)
  }

  private static func row(_ item: AttributeMap) -> (table: String, key: String) {
    let sort = text(item, "SK")
    if sort == "PROFILE" { return ("customer", owner(item)) }
    if sort.hasPrefix("ORDER#") { return ("orders", String(sort.dropFirst(6))) }
    return sort.hasPrefix("LINE#") ? ("line", text(item, "lineId")) : ("slot", sort)
  }

  private static func owner(_ item: AttributeMap) -> String { String(text(item, "PK").dropFirst(2)) }

  private static func text(_ item: AttributeMap, _ name: String) -> String {
    guard case .string(let text) = item[Array(name.utf8)] else { return "" }
    return String(decoding: text, as: UTF8.self)
  }

  private static func number(_ item: AttributeMap) -> Int? {
    guard case .number(let number) = item[Array("level".utf8)] else { return nil }
    return number.integer
  }

  /// What PostgreSQL has.
  static func found(_ connection: Connection) throws -> Outcome {
    let rows = try connection.query(
      """
      SELECT 'customer ' || round(customer_id) || ' ' || email || ' ' || level FROM customer
      UNION ALL SELECT 'slot ' || to_char(at, 'YYYY-MM-DD') || ' ' || level FROM slot
      UNION ALL SELECT 'orders ' || order_id || ' ' || round(customer_id) || ' '
        || COALESCE(to_char(at, 'YYYY-MM-DD'), '') || ' ' || level FROM orders
      UNION ALL SELECT 'line ' || line_id || ' ' || order_id || ' ' || level FROM line
      """)
    func count(_ table: String) throws -> Int {
      try connection.query("SELECT count(*) FROM \(table)").integer(0, 0)!
    }
    return Outcome(
      rows: (0..<rows.count).map { rows.text($0, 0)! }.sorted(), parked: try count("gantry_parked"),
      rivals: try count("gantry_rivals"))
  }
}
