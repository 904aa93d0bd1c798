import Bytes
package import Catalog

/// ```
/// form (u8: 1) | kind | id | space | status (u8) | started (u64) | ended? (u64) | request (blob) | progress (blob) |
/// failure? (code | message) | table? (blob: the command that creates it) | holder? (name | life (u64) | loop (varint))
/// ```
extension JobRecord {
  private static let form: UInt8 = 1

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 256)
    writer.u8(Self.form)
    for text in [kind, id, space] { writer.string(text) }
    writer.u8(status.rawValue)
    writer.u64(startedAtMs)
    writer.optional(endedAtMs) { $0.u64($1) }
    writer.blob(request)
    writer.blob(progress)
    writer.optional(failure) {
      $0.string($1.code)
      $0.string($1.message)
    }
    writer.optional(table) {
      $0.blob(CatalogCommand.createTable($1.definition, createdAtMs: 0, uniqueID: $1.uniqueID).encode())
    }
    writer.optional(holder) {
      $0.string($1.coordinator)
      $0.u64($1.life)
      $0.varint($1.loop)
    }
    return writer.bytes
  }

  /// Nil if there is no such job, or a newer release wrote its record.
  package init?(named name: String, in catalog: Catalog) {
    guard let stored: CatalogRecord = catalog.localRecords[name] else { return nil }
    try? self.init(stored.bytes)
  }

  /// The jobs of a kind, oldest first.
  package static func all(of kind: String, in catalog: Catalog) -> [JobRecord] {
    let start: String = "\(prefix)\(kind)/"
    return catalog.localRecords.records.filter { $0.name.hasPrefix(start) }.compactMap { try? JobRecord($0.bytes) }
      .ordered { ($0.startedAtMs, $0.id) < ($1.startedAtMs, $1.id) }
  }

  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(bytes)
    guard try reader.u8() == Self.form else { throw MalformedBytes("a job has an unknown form") }
    try self.init(kind: reader.string(), id: reader.string(), space: reader.string(), startedAtMs: 0)
    guard let stored: Status = Status(rawValue: try reader.u8()) else {
      throw MalformedBytes("a job has an unknown status")
    }
    status = stored
    startedAtMs = try reader.u64()
    endedAtMs = try reader.optional { (input) throws(MalformedBytes) in try input.u64() }
    request = try reader.blob()
    progress = try reader.blob()
    failure = try reader.optional { (input) throws(MalformedBytes) in
      try JobFailure(code: input.string(), message: input.string())
    }
    table = try reader.optional { (input) throws(MalformedBytes) -> JobTable in
      guard case .createTable(let definition, _, let uniqueID) = try CatalogCommand(input.blob()) else {
        throw MalformedBytes("a job's table cannot be read")
      }
      return JobTable(definition: definition, uniqueID: uniqueID)
    }
    holder = try reader.optional { (input) throws(MalformedBytes) in
      try Holder(coordinator: input.string(), life: input.u64(), loop: input.varint())
    }
    try reader.finish()
  }
}
