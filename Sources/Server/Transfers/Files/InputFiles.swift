internal import Bytes
internal import Client
internal import Environment
internal import ItemFiles
internal import Jobs
internal import ObjectStores

/// The records of all objects under a prefix, in the order of their names.
final class InputFiles {
  enum Event {
    /// `index` counts the object's records from 0.
    case record(FileRecord, object: String, index: UInt64)
    /// `fault` says why the object was not read to its end.
    case end(StoredObject, records: UInt64, fault: FileFault?, notes: [String])
  }

  /// A place between two events.
  struct Mark: Equatable {
    /// The last object that has ended; empty at the start.
    var after: String = ""
    /// The size of all objects up to that one, as ``bytesRead`` counts it.
    var bytes: UInt64 = 0
    /// How many records of the next object were read, and a hash of its name, size and time.
    var records: UInt64 = 0
    var identity: UInt64 = 0
    /// A hash of its tag, since S3's times are whole seconds; 0 if unknown. A job's progress stores it as its last field.
    var tag: UInt64 = 0
  }

  /// The reports of earlier releases' imports, and of bulk puts. They are never input.
  private static let ownFolders: [String] = ["AWSDynamoDB/ImportErrors/", "AWSDynamoDB/BulkOperation/"]
  private static let pageObjects: Int = 1_000

  private let bucket: any Bucket
  private let prefix: String
  private let unpacking: Compression
  private let open: (any ByteSource, _ name: String) -> any FileRecordReader
  private var listed: ArraySlice<StoredObject> = []
  private var listedUpTo: String?
  private var isListed: Bool = false
  private var counted: CountedSource?
  private var current: (source: ObjectSource, reader: any FileRecordReader, read: UInt64)?
  /// After the last event.
  private(set) var mark: Mark
  /// Whether an object since the first mark could not be unpacked.
  private(set) var hasCompressionFault: Bool = false

  /// - Parameter unpacking: applied before the bytes are counted. Without it they count as they are stored.
  init(
    _ location: S3Location, in buckets: Buckets, from mark: Mark, unpacking: Compression = .none,
    open: @escaping (any ByteSource, _ name: String) -> any FileRecordReader
  ) throws {
    try buckets.requireFolder(location.bucket ?? "")
    bucket = try location.open(in: buckets)
    prefix = location.prefix ?? ""
    listedUpTo = mark.after.isEmpty ? nil : mark.after
    self.mark = mark
    self.unpacking = unpacking
    self.open = open
  }

  var bytesRead: UInt64 { mark.bytes + (counted?.count ?? 0) }

  /// A compressed file cannot be entered in the middle, so the records before the mark are read again.
  func next(_ job: Jobs.CoordinatorJob) throws -> Event? {
    if current == nil { try begin(job) }
    while let (source, reader, read) = current {
      try job.check()
      do {
        guard let record: FileRecord = try reader.next() else { return end(source.object, reader, fault: nil) }
        current?.read += 1
        guard read >= mark.records else { continue }
        mark.records = read + 1
        return .record(record, object: source.object.name, index: read)
      } catch let fault as FileFault {
        if fault.isOfCompression { hasCompressionFault = true }
        return end(source.object, reader, fault: fault)
      }
    }
    return nil
  }

  /// The next object, without reading it.
  func nextObject() throws -> StoredObject? {
    while listed.isEmpty, !isListed {
      let page: [StoredObject] = try bucket.list(prefix: prefix, after: listedUpTo, limit: Self.pageObjects)
      (listedUpTo, isListed) = (page.last?.name, page.count < Self.pageObjects)
      listed = page.filter(Self.isInput)[...]
    }
    return listed.popFirst()
  }

  /// Tools leave empty objects as marks: folders, `_SUCCESS`, `.keep`. They must not count as files that cannot be unpacked.
  private static func isInput(_ object: StoredObject) -> Bool {
    let initial: Character? = object.name.split(separator: "/", omittingEmptySubsequences: false).last?.first
    if object.sizeBytes == 0, initial == nil || initial == "_" || initial == "." { return false }
    return !ownFolders.contains { object.name.contains($0) }
  }

  private func begin(_ job: Jobs.CoordinatorJob) throws {
    let object: StoredObject? = try nextObject()
    let identity: UInt64 = object.map { Hash64.hash(Array("\($0.sizeBytes) \($0.writtenAtMs) \($0.name)".utf8)) } ?? 0
    let tag = object?.tag.map { Hash64.hash(Array($0.utf8)) } ?? 0
    guard mark.records == 0 || mark.identity == identity && [0, tag].contains(mark.tag) else {
      throw JobFailure(code: "ValidationException", message: "The input objects changed while they were read.")
    }
    guard let object else { return }
    (mark.identity, mark.tag) = (identity, tag)
    let source: ObjectSource = ObjectSource(object, in: bucket, for: job)
    let unpacked: CountedSource = CountedSource(unpacking.unpacking(source))
    (current, counted) = ((source, open(unpacked, object.name), 0), unpacked)
  }

  private func end(_ object: StoredObject, _ reader: any FileRecordReader, fault: FileFault?) -> Event {
    let isUnread: Bool = fault?.isOfCompression == true && mark.records == 0
    let bytes: UInt64 = unpacking == .none ? mark.bytes + (isUnread ? 0 : object.sizeBytes) : bytesRead
    defer { (mark, current, counted) = (Mark(after: object.name, bytes: bytes), nil, nil) }
    return .end(object, records: mark.records, fault: fault, notes: reader.notes)
  }
}

extension InputFiles.Mark {
  func encode(into writer: inout ByteWriter) {
    writer.string(after)
    for number: UInt64 in [bytes, records, identity] { writer.varint(number) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(after: reader.string(), bytes: reader.varint(), records: reader.varint(), identity: reader.varint())
  }
}

/// The cause of a refusal as reports show it: short, and without the values that DynamoDB's messages quote.
func reportedCause(_ message: String) -> String { String(QuotedValues.removed(from: message).prefix(400)) }

private final class CountedSource: ByteSource {
  private let source: any ByteSource
  private(set) var count: UInt64 = 0

  init(_ source: any ByteSource) { self.source = source }

  func checkInterruption() throws { try source.checkInterruption() }

  func read() throws -> [UInt8] {
    let piece: [UInt8] = try source.read()
    count += UInt64(piece.count)
    return piece
  }
}

private final class ObjectSource: ByteSource {
  private static let pieceBytes: UInt64 = 4 << 20

  let object: StoredObject
  private let bucket: any Bucket
  private let job: Jobs.CoordinatorJob
  private let check = ETagCheck()
  private var offset: UInt64 = 0

  init(_ object: StoredObject, in bucket: any Bucket, for job: Jobs.CoordinatorJob) {
    self.object = object
    self.bucket = bucket
    self.job = job
  }

  func checkInterruption() throws { try job.check() }

  func read() throws -> [UInt8] {
    try checkInterruption()
    let count: Int = Int(min(Self.pieceBytes, object.sizeBytes - offset))
    guard count > 0 else { return [] }
    // One byte beyond the end shows an object that has grown since it was listed, as one does while it is copied.
    let beyond: Int = offset + UInt64(count) == object.sizeBytes ? 1 : 0
    let piece: [UInt8]
    do {
      piece = try bucket.get(object.name, tag: object.tag, from: offset, count: count + beyond, check: check)
    } catch {
      guard error.kind == .notFound else { throw error }
      piece = []
    }
    guard piece.count == count else { throw FileFault("The object was deleted or changed while it was read") }
    offset += UInt64(count)
    return piece
  }
}
