internal import FHIRModel
internal import FHIRSearch
internal import PostgreSQL

/// What a stretch of the log changes in the index. It is worked out before the index is locked.
struct StretchRows: Sendable {
  private static let addVersions = """
    INSERT INTO versions SELECT * FROM unnest(
      $1::bigint[], $2::bigint[], $3, $4, $5::integer[], $6::bigint[], $7, $8, $9, $10)
    """
  private static let addResources = """
    INSERT INTO resources SELECT serial, type, id, number, owner FROM versions WHERE number = ANY ($1::bigint[])
    """
  private static let erase = """
    WITH gone AS (DELETE FROM versions WHERE number = ANY ($1::bigint[]) RETURNING serial, number)
    DELETE FROM resources r USING gone WHERE r.serial = gone.serial AND r.number = gone.number RETURNING r.serial
    """

  private let erased: [Int]
  private let statements: [Statement]
  /// The serials of resources that the index has seen before.
  private let replaced: [Int]
  private var search = SearchRows()

  init(_ stretch: LogStretch) {
    let versions = stretch.written.map(\.version)
    let newest = Dictionary(versions.map { ($0.serial, $0.number) }, uniquingKeysWith: max)
    let current = stretch.written.filter { newest[$0.version.serial] == $0.version.number && !$0.version.isDeletion }
    for (version, resource) in current { search.add(resource, key: version.key, serial: version.serial) }
    erased = Array(stretch.erased)
    replaced = newest.keys.filter { $0 <= stretch.start.count }
    statements = [
      Statement(Self.addVersions, Self.columns(of: versions)),
      Statement("DELETE FROM resources WHERE serial = ANY ($1::bigint[])", [.list(replaced)]),
      Statement(Self.addResources, [.list(current.map(\.version.number))]),
    ]
  }

  func write(on connection: Connection) throws {
    // This is first, because the stretch may give an erased resource's id to a new one.
    let gone = erased.isEmpty ? [] : try connection.query(Self.erase, [.list(erased)]).firstColumn
    _ = try connection.pipeline(statements)
    try search.write(replacing: replaced + gone, on: connection)
  }

  private static func columns(of versions: [ResourceVersion]) -> [Parameter] {
    let numbers = { (number: (ResourceVersion) -> Int) in Parameter.list(versions.map(number)) }
    return [
      numbers(\.number), numbers(\.serial), .texts(versions.map(\.key.type)), .texts(versions.map(\.key.id)),
      numbers(\.version), numbers(\.updatedMs), .texts(versions.map(\.method.rawValue)), .texts(versions.map(\.owner)),
      .texts(versions.map { $0.patients.joined(separator: " ") }), .array(ArrayColumn(.text, versions.map(\.body))),
    ]
  }
}

extension ResourceVersion {
  /// - Parameter rows: with all columns of the table `versions`.
  init(_ rows: ResultRows, _ row: Int) {
    let (integer, text) = ({ rows.integer(row, $0) ?? 0 }, { rows.text(row, $0) ?? "" })
    self.init(
      number: integer(0), serial: integer(1), key: ResourceKey(text(2), text(3)), version: integer(4),
      updatedMs: integer(5), method: Method(rawValue: text(6)) ?? .put, owner: rows.text(row, 7),
      patients: text(8).split(separator: " ").map(String.init), body: rows.bytes(row, 9) ?? [])
  }
}
