internal import Backups
internal import Bytes
internal import DataAPI
internal import Items
internal import Jobs
internal import TableAPI

/// What a job of a ``TransferKind`` was asked to do.
///
/// ```
/// asked (blob) | region | table | table id (u32) | shown table id | archive | from (varint) | to (varint)
/// ```
struct TransferOrder: Equatable {
  /// The catalog keeps hundreds of them.
  private static let askedBytesMax: Int = 16 << 10

  /// The client's request, with the members of each object sorted.
  let asked: JSONValue
  let region: String
  /// As the client calls it.
  let table: String
  /// Both are empty for an import, whose job knows its table.
  var tableID: UInt32 = 0
  var shownTableID: String = ""
  /// Of an export: the archive, and the times to ask it for. `toMs` is 0 while its first cut is not stored.
  var archive: String = ""
  var fromMs: UInt64 = 0
  var toMs: UInt64 = 0
  /// Of an export that may lack writes before `toMs`: the time that it does reach. Earlier releases ignore it.
  var reachedMs: UInt64?
  /// The same for `fromMs`. It is stored only after a `reachedMs`.
  var reachedFromMs: UInt64?

  var token: String? { asked["ClientToken"]?.text }
  var tableARN: String { "arn:aws:dynamodb:\(region):\(Service.account):table/\(table)" }

  /// The request as a tree that is equal for equal requests.
  static func asked(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) -> JSONValue {
    guard body.count <= askedBytesMax else {
      throw .invalidRequest("The request is larger than \(askedBytesMax >> 10) KiB")
    }
    do { return try JSONValue(parsing: Array(body)).sorted } catch { throw APIError(error) }
  }

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 512)
    writer.blob(asked.serialized)
    writer.string(region)
    writer.string(table)
    writer.u32(tableID)
    writer.string(shownTableID)
    writer.string(archive)
    writer.varint(fromMs)
    writer.varint(toMs)
    if let reachedMs {
      writer.varint(reachedMs)
      if let reachedFromMs { writer.varint(reachedFromMs) }
    }
    return writer.bytes
  }
}

extension TransferOrder {
  init(_ bytes: [UInt8]) throws {
    var reader: ByteReader = ByteReader(bytes)
    try self.init(
      asked: JSONValue(parsing: reader.blob()), region: reader.string(), table: reader.string(), tableID: reader.u32(),
      shownTableID: reader.string(), archive: reader.string(), fromMs: reader.varint(), toMs: reader.varint())
    if !reader.isAtEnd { reachedMs = try reader.varint() }
    if !reader.isAtEnd { reachedFromMs = try reader.varint() }
  }
}

/// An export, an import or a bulk put.
struct Transfer {
  let record: JobRecord
  let order: TransferOrder

  init(_ record: JobRecord) throws {
    self.record = record
    order = try TransferOrder(record.request)
  }

  /// The last part of its ARN, such as `01700000000000-1a2b3c4d`.
  var id: String { "\(record.startedAtMs.digits(14, radix: 10))-\(record.id.prefix(8))" }

  var arn: String {
    let isOfTable: Bool = record.kind != TransferKind.bulkPut.rawValue
    let start: String = isOfTable ? "\(order.tableARN)/" : "arn:aws:dynamodb:\(order.region):\(Service.account):"
    return "\(start)\(record.kind)/\(id)"
  }

  var status: String {
    switch record.status {
    case .running: "IN_PROGRESS"
    case .cancelling: "CANCELLING"
    case .completed: "COMPLETED"
    case .failed: "FAILED"
    case .cancelled: "CANCELLED"
    }
  }

  func writeTimes(to writer: inout JSONWriter) {
    writer.moment("StartTime", record.startedAtMs)
    writer.moment("EndTime", record.endedAtMs)
  }
}

extension JSONValue {
  /// The object with a member that the client may have left out.
  func withDefault(_ name: StaticString, _ value: JSONValue) -> JSONValue {
    self[name] == nil ? with(name, value) : self
  }

  func with(_ name: StaticString, _ value: JSONValue) -> JSONValue {
    guard case .object(let members) = self else { return self }
    let new: Member = Member(name: Array("\(name)".utf8), value: value)
    return JSONValue.object(members.filter { $0.name != new.name } + [new]).sorted
  }

  /// Without null members, which count as absent.
  fileprivate var sorted: JSONValue {
    switch self {
    case .array(let elements): return .array(elements.map(\.sorted))
    case .object(let members):
      let given: [Member] = members.filter { $0.value != .null }.map { Member(name: $0.name, value: $0.value.sorted) }
      return .object(given.sorted { $0.name.lexicographicallyPrecedes($1.name) })
    default: return self
    }
  }

  /// Reads the members of an object as those of a request, with the service's errors for wrong types.
  func eachMember(_ read: (JSONName, inout JSONReader) throws(ItemError) -> Void) throws(APIError) {
    try serialized.withUnsafeBufferPointer { (body) throws(APIError) in try JSONReader.eachMember(of: body, read) }
  }
}

extension JSONWriter {
  mutating func given(_ name: StaticString, _ text: String?) { if let text { member(name, text) } }

  /// Repeats members of a request, if it has them.
  mutating func echo(_ names: [StaticString], of request: JSONValue?) {
    for name: StaticString in names {
      guard let member: JSONValue = request?[name] else { continue }
      key(name)
      value(member)
    }
  }

  mutating func failure(_ failure: JobFailure?) {
    given("FailureCode", failure?.code)
    given("FailureMessage", failure?.message)
  }
}
