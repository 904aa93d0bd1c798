import Environment
import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

@Suite(.needsPostgres) struct RandomEditTests {
  @Test("Edits, changes, merges, parking and loads in random order: each column has its last write") func lastWrite()
    throws
  {
    let bench = try TestBench(
      schema: RadiologySchema.tables + """
        ALTER TABLE billing_ledger ADD note text DEFAULT 'none';
        CREATE TABLE receipt (id text, bill text REFERENCES billing_ledger ON DELETE CASCADE)
        """)
    for seed in RandomMirrorTests.seeds {
      var office = try RandomOffice(bench, seed: seed)
      for round in 0..<8 {
        try office.playRound()
        let found = try bench.column(RandomOffice.query).sorted()
        try #require(found == office.expected, "seed \(seed), round \(round)")
        try #require(try bench.count("gantry_dead_letters") + bench.count("gantry_parked") == 0, "seed \(seed)")
      }
    }
  }
}

/// A billing office that writes by SQL while the table changes. Each patient's partition has its own stream shard.
private struct RandomOffice {
  struct Bill {
    var patient: Int
    /// By the index of their column.
    var attributes: [String?] = [nil, nil]
    var columns: [String?] = ["PENDING", nil, "none"]
  }

  static let query = """
    SELECT format('%s %s %s %s %s', transaction_id, patient_id, payment_status, claim_number, note) FROM billing_ledger
    UNION ALL SELECT id FROM receipt
    """
  private static let columns = ["payment_status", "claim_number", "note"]
  private static let attributes = ["paymentStatus", "claimNumber"]
  private static let patients = 3

  private let bench: TestBench
  private let leases: [ShardLease]
  private var random: SeededRandom
  private var step = 0
  private var unread = Array(repeating: [ReceivedRecord](), count: patients)
  private var bills = (0..<4).map { Bill(patient: $0 % patients) }
  private var inserted: [String] = []

  init(_ bench: TestBench, seed: UInt64) throws {
    self.bench = bench
    random = SeededRandom(seed: seed)
    let tables = [
      "billing_ledger", "radiology_order", "patient", "gantry_mirror", "gantry_tombstones", "gantry_shards",
    ]
    try bench.connection.script(tables.map { "DELETE FROM \($0);" }.joined())
    leases = try (0..<Self.patients).map { try bench.lease("s\($0)") }
    for patient in 0..<Self.patients { write([Sample.patient("p\(patient)")], of: patient) }
    for bill in bills.indices { write(items(bill), of: bills[bill].patient) }
    try read()
  }

  var expected: [String] {
    let rows = bills.enumerated().map { "b\($0) p\($1.patient) " + $1.columns.map { $0 ?? "" }.joined(separator: " ") }
    return (rows + inserted).sorted()
  }

  mutating func playRound() throws {
    for _ in 0..<3 { try edit(below(bills.count)) }
    if below(3) == 0 { try load() }
    for _ in 0..<4 { change(below(bills.count)) }
    try read()
  }

  private mutating func below(_ bound: Int) -> Int { Int(random.below(UInt64(bound))) }

  private func items(_ bill: Int) -> [AttributeMap] {
    let patient = "p\(bills[bill].patient)"
    var entry = Sample.billing("b\(bill)", of: "o\(bill)", patient: patient)
    for case (let name, let value?) in zip(Self.attributes, bills[bill].attributes) { entry = entry.with(name, value) }
    return [Sample.order("o\(bill)", of: patient), entry]
  }

  private mutating func edit(_ bill: Int) throws {
    step += 1
    let value = "sql\(step)"
    switch below(16) {
    case 0:
      let patient = "p\(bills[bill].patient)"
      try bench.connection.script(
        "INSERT INTO billing_ledger VALUES ('\(value)', 'o\(bill)', '\(patient)', now(), 'x', 1)")
      inserted.append("\(value) \(patient) PENDING  none")
    case 1:
      try bench.connection.script("INSERT INTO receipt VALUES ('\(value)', 'b\(bill)')")
      inserted.append(value)
    default:
      let column = below(Self.columns.count)
      let text = below(4) == 0 ? nil : value
      bills[bill].columns[column] = text
      try bench.connection.query(
        "UPDATE billing_ledger SET \(Self.columns[column]) = $1 WHERE transaction_id = 'b\(bill)'", [.optional(text)])
    }
  }

  private mutating func change(_ bill: Int) {
    let patient = bills[bill].patient
    switch below(5) {
    case 0:
      let column = below(Self.attributes.count)
      bills[bill].attributes[column] = "item\(step)"
      bills[bill].columns[column] = "item\(step)"
    case 1:
      for isRemoval in [true, false] { write([Sample.patient("p\(patient)")], of: patient, isRemoval: isRemoval) }
    case 2:
      write([items(bill)[1].with("serviceDate", "never")], of: patient)
    default:
      write(items(bill), of: patient, isRemoval: true)
      bills[bill].patient = (patient + 1 + below(Self.patients - 1)) % Self.patients
    }
    write(items(bill), of: bills[bill].patient)
  }

  private mutating func write(_ items: [AttributeMap], of patient: Int, isRemoval: Bool = false) {
    for item in below(2) == 0 ? items : items.reversed() {
      step += 1
      unread[patient].append(
        ReceivedRecord(step, old: item, new: isRemoval ? nil : item, createdAt: 1_700_000_000 + step / 8))
    }
  }

  private mutating func read() throws {
    while unread.contains(where: { !$0.isEmpty }) {
      let shard = below(Self.patients)
      let count = min(1 + below(3), unread[shard].count)
      if count > 0 { try bench.apply(Array(unread[shard].prefix(count)), leases[shard]) }
      unread[shard].removeFirst(count)
      if below(4) == 0 { try retry() }
    }
    try retry()
  }

  private func retry() throws { _ = try LetterRetry(applier: bench.applier, connection: bench.connection).run(.all) }

  private func load() throws {
    try bench.connection.script("UPDATE gantry_tables SET generation = generation + 1")
    let entries = bills.indices.flatMap(items).map { bench.reader.entry(ReceivedRecord(0, old: nil, new: $0)) }
    _ = try bench.applier.apply(entries, from: .removing([], of: TestBench.table), on: bench.connection)
  }
}
