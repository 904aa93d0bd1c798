import Bytes
import Digests
public import Environment

/// The archives and backups of one region, in an object store. The store alone is enough to restore.
///
/// Every call blocks, so only threads make them. Each object is:
/// ```
/// "GNTA" | format (u8) | salt (u64) | body
/// ```
/// Its name ends with the first 128 bits of the SHA-256 of these bytes (TRAPS 40).
///
/// Format 2 has the layout of format 1. It marks cuts with shards that come from splits, which earlier releases would misread.
public struct Archive: Sendable {
  let store: any ObjectStore

  private static let magic: [UInt8] = Array("GNTA".utf8)
  private static let formats: (plain: UInt8, splits: UInt8) = (1, 2)
  private static let headerBytes: Int = 13

  public init(_ store: any ObjectStore) { self.store = store }

  /// Stores an object, reads it back, and returns its name.
  ///
  /// - Parameters:
  ///   - salt: a random number. It makes the name this call's own, so a bad copy can be deleted without harm.
  ///   - cuts: those in the body.
  func write(_ stem: String, salt: UInt64, cuts: [Cut] = [], _ body: (inout ByteWriter) -> Void) throws(ArchiveError)
    -> String
  {
    let hasSplits = cuts.contains { $0.parts.contains { !$0.parents.isEmpty } }
    var writer: ByteWriter = ByteWriter()
    writer.raw(Self.magic)
    writer.u8(hasSplits ? Self.formats.splits : Self.formats.plain)
    writer.u64(salt)
    body(&writer)
    let name: String = stem + Self.digest(of: writer.bytes)
    do { try store.put(name, writer.bytes) } catch { throw ArchiveError(error) }
    #if GANTRY_PLANTS
      if Plants.planted == .objectNotReadBack { return name }
    #endif
    do throws(ArchiveError) {
      guard try bytes(of: name) == writer.bytes else { throw .damaged(name, "it differs from what was written") }
    } catch {
      try? store.delete(name)
      throw error
    }
    return name
  }

  /// Reads an object and checks it against its name.
  func read<Value>(
    _ name: String, _ decode: (inout ByteReader) throws(MalformedBytes) -> Value
  ) throws(ArchiveError) -> Value {
    let bytes: [UInt8] = try bytes(of: name)
    guard name.hasSuffix(Self.digest(of: bytes)), bytes.count >= Self.headerBytes, bytes.starts(with: Self.magic) else {
      throw .damaged(name, "its checksum is wrong")
    }
    guard (Self.formats.plain...Self.formats.splits).contains(bytes[Self.magic.count]) else {
      throw ArchiveError(
        .newerFormat, "The archive's object \(name) has a newer format: use the release that wrote it.")
    }
    var reader: ByteReader = ByteReader(bytes, in: Self.headerBytes..<bytes.count)
    do throws(MalformedBytes) {
      let value: Value = try decode(&reader)
      try reader.finish()
      return value
    } catch {
      throw .damaged(name, "\(error.what)")
    }
  }

  func delete(_ name: String) throws(ArchiveError) {
    do { try store.delete(name) } catch { throw ArchiveError(error) }
  }

  private func bytes(of name: String) throws(ArchiveError) -> [UInt8] {
    do { return try store.get(name) } catch { throw ArchiveError(error) }
  }

  private static func digest(of bytes: [UInt8]) -> String {
    SHA256.hash(bytes).prefix(16).map { UInt64($0).digits(2) }.joined()
  }
}

/// The objects under a prefix, in the order of their names. It fetches them in pages that grow.
struct Listing {
  private let store: any ObjectStore
  private let prefix: String
  private var after: String?
  private var page: ArraySlice<StoredObject> = []
  private var limit: Int = 4
  private var isAtEnd: Bool = false

  private static let limitMax: Int = 1_000

  init(_ archive: Archive, _ prefix: String, after: String? = nil) {
    store = archive.store
    self.prefix = prefix
    self.after = after
  }

  mutating func next() throws(ArchiveError) -> StoredObject? {
    if page.isEmpty, !isAtEnd {
      do { page = try store.list(prefix: prefix, after: after, limit: limit)[...] } catch { throw ArchiveError(error) }
      isAtEnd = page.count < limit
      after = page.last?.name
      limit = min(limit * 16, Self.limitMax)
    }
    return page.popFirst()
  }
}
