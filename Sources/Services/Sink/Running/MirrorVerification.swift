package import Client
internal import Items
public import PostgreSQL
internal import Streams

/// Compares every item of a table with the mirror and with the rows of its mapping, while all of them may change.
///
/// What differs is looked at again: an item that was written a moment ago is on its way. It counts as a difference once
/// neither the item nor its mirror has changed between two looks.
public struct MirrorVerification: Sendable {
  public struct Difference: Sendable, Hashable {
    /// `gantry_mirror`, or a table of the mapping.
    public var table: String
    /// Of the item, or of a row that no item has. Or the attribute of a mistyped residency rule.
    public var key: String
    /// Without values.
    public var what: String
    /// PostgreSQL or the mapping refuses the item.
    package var isRefusal: Bool = false
    /// Somebody wrote it by SQL.
    var isEdit = false
  }

  static let pageItems = 1_000
  static let looksMax = 6
  static let differencesMax = 1_000
  static let catchUpMs = 30_000

  let api: any StreamsAPI
  let target: PostgresTarget
  let table: String
  var residencyKey = AWSCredentials.variable(MappingResidency.keyVariable)
  /// Whether edits by SQL count as differences.
  var isStrict = false

  /// - Parameter endpoint: as ``Sink`` takes it.
  public static func run(
    endpoint: String, region: String, table: String, postgres: PostgresTarget, isStrict: Bool = false
  ) async throws -> VerificationReport {
    try await HTTPStreams.during(endpoint: endpoint, region: region) { api in
      try await MirrorVerification(api: api, target: postgres, table: table, isStrict: isStrict).run()
    }
  }

  package static func run(_ target: PostgresTarget, table: String, client: DynamoClient) async throws
    -> VerificationReport
  {
    try await MirrorVerification(api: HTTPStreams(client: client), target: target, table: table).run()
  }

  func run() async throws -> VerificationReport {
    let session = Session(target)
    defer { session.end() }
    let facts = try await api.describe(table: table)
    let (mapping, schema) = try await session.run { [table] connection in
      guard try Migrator(connection: connection).migrateUsed() else {
        throw SinkError("no sink has used this database")
      }
      let mapping = try TableProgress.mapping(of: table, on: connection)
      return (mapping, try SchemaWatch(connection: connection, mapping: mapping, table: table).read())
    }
    let residency = try MappingResidency(mapping.residency, key: residencyKey, file: "the mapping of \(table)")
    var report = VerificationReport(table: table, isStrict: isStrict)
    var suspects: [[UInt8]: MirrorComparison.Finding] = [:]
    var spelling = RuleSpelling(mapping, facts.shape)
    for look in 1...Self.looksMax {
      let found = try await self.look(look == 1 ? nil : suspects, of: facts.shape, session, &report, &spelling) {
        MirrorComparison(connection: $0, shape: facts.shape, schema: schema, residency: residency)
      }
      let certain = found.filter { suspects[$0.key] == $0.value }
      for finding in certain.values { report.add(finding.differences) }
      suspects = found.filter { certain[$0.key] == nil }
      if suspects.isEmpty { break }
      try await waitForSink(session)
    }
    report.moving = suspects.count
    for case (let rule, let similar?) in spelling.unmatched {
      let what = "has a residency rule, but no item has this attribute; \(RuleSpelling.advice(similar))"
      report.add([Difference(table: "gantry_mirror", key: rule.name, what: what)])
    }
    try await addStrangers(schema, session, &report)
    return report
  }

  /// Goes through the table once.
  ///
  /// - Parameter suspects: the only items that count; nil: all.
  private func look(
    _ suspects: [[UInt8]: MirrorComparison.Finding]?, of shape: TableShape, _ session: Session,
    _ report: inout VerificationReport, _ spelling: inout RuleSpelling,
    _ comparison: @escaping @Sendable (Connection) -> MirrorComparison
  ) async throws -> [[UInt8]: MirrorComparison.Finding] {
    var found: [[UInt8]: MirrorComparison.Finding] = [:]
    // Eight bytes of each digest are enough to know an item again.
    var seen: Set<UInt64> = []
    var (key, items): ([UInt8]?, Int) = (nil, 0)
    repeat {
      let page = try await api.scan(table, segment: 0, of: 1, after: key, limit: Self.pageItems)
      items += page.items.count
      spelling.see(page.items)
      var wanted: [AttributeMap] = []
      for item in page.items {
        guard let id = ItemIdentity(item, of: shape)?.id else { continue }
        seen.insert(Self.mark(id))
        if suspects.map({ $0[id] != nil }) ?? true { wanted.append(item) }
      }
      let compared = wanted
      for finding in try await session.run({ try comparison($0).findings(compared) }) {
        if finding.differences.allSatisfy(\.isEdit) {
          report.add(finding.differences)
        } else {
          found[finding.identity.id] = finding
        }
      }
      key = page.nextKey
    } while key != nil
    if suspects == nil { report.items = items }
    for finding in try await vanished(besides: seen, session) {
      let id = finding.identity.id
      if suspects.map({ $0[id] != nil }) ?? true { found[id] = finding }
    }
    return found
  }

  private static func mark(_ id: [UInt8]) -> UInt64 { id.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

  /// Items of the mirror that the table does not have.
  private func vanished(besides seen: Set<UInt64>, _ session: Session) async throws -> [MirrorComparison.Finding] {
    var findings: [MirrorComparison.Finding] = []
    var last: [UInt8]? = []
    while let start = last {
      let page = try await session.run { [table] connection in
        let rows = try connection.query(
          """
          SELECT id, pk, sk, concat_ws('/', generation, sequence_number) FROM gantry_mirror
          WHERE table_name = $1 AND id > $2 ORDER BY id LIMIT 10000
          """, [.text(table), .bytes(start)])
        return (0..<rows.count).map { row in
          (
            identity: ItemIdentity(id: rows.binary(row, 0)!, pk: rows.bytes(row, 1)!, sk: rows.bytes(row, 2)!),
            state: rows.text(row, 3)!
          )
        }
      }
      for (identity, state) in page where !seen.contains(Self.mark(identity.id)) {
        let difference = Difference(table: "gantry_mirror", key: identity.name, what: "is not in the table")
        findings.append(.init(identity: identity, differences: [difference], state: state))
      }
      last = page.last?.identity.id
    }
    return findings
  }

  /// Until it has read what is in the stream now; where none runs, waiting would change nothing.
  private func waitForSink(_ session: Session) async throws {
    let isAlive = try await session.run { [table] connection in
      try connection.query(
        """
        SELECT EXISTS (SELECT 1 FROM gantry_sinks WHERE table_name = $1
          AND seen_at > clock_timestamp() - interval '\(ShardLease.durationMs) milliseconds')
        """, [.text(table)]
      ).flag(0, 0)
    }
    if isAlive { _ = try await MirrorWait.run(target, table: table, timeoutMs: Self.catchUpMs) }
  }

  private func addStrangers(
    _ schema: TargetSchema, _ session: Session, _ report: inout VerificationReport
  ) async throws {
    let shape = TableShape(name: table, partitionKey: "")
    for index in schema.matchOrder {
      let rule = schema.tables[index].rule
      let (keys, undeleted, count) = try await session.run { connection in
        let comparison = MirrorComparison(connection: connection, shape: shape, schema: schema, residency: .none)
        let keys = try comparison.strangers(index, limit: Self.differencesMax)
        let count =
          keys.count < Self.differencesMax ? keys.count : try connection.rowCount(MirrorComparison.strangers(of: rule))
        return (keys, Set(try comparison.undeleted(index)), count)
      }
      let found = undeleted.union(keys).inOrder.map {
        Difference(
          table: rule.table, key: String(decoding: $0, as: UTF8.self), what: "is a row without an item",
          isEdit: !undeleted.contains($0))
      }
      report.add(found, moreEdits: max(0, count - found.count))
    }
    let counts = try await session.run { [table] connection in
      let rows = try connection.query(
        """
        SELECT \(RowDigest.parkedCount(ofTable: "$1")), (SELECT count(*) FROM gantry_rivals r
          JOIN gantry_mirror m ON m.id = r.id WHERE m.table_name = $1)
        """, [.text(table)])
      return (rows.integer(0, 0)!, rows.integer(0, 1)!)
    }
    (report.waiting, report.rivals) = counts
  }
}
