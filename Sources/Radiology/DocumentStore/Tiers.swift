internal import Bytes
internal import DocumentKit
internal import Environment
internal import NIOPosix
internal import ObjectStores
internal import Settings

/// A piece of a blob. It is one object in its tier.
struct BlobChunk: Sendable {
  /// Stored data depends on it.
  static let bytesMax = 1 << 20

  let blob: DocumentContent.Blob
  let number: Int

  var size: Int { min(Self.bytesMax, blob.size - number * Self.bytesMax) }

  func name(move: String? = nil) -> String {
    "\(blob.id.prefix(2))/\(blob.id)-\(number)" + (move.map { "-\($0)" } ?? "")
  }

  /// `GDC`, the format 1, and the CRC-32C of name and bytes, with its high byte first.
  fileprivate func header(for bytes: ArraySlice<UInt8>) -> [UInt8] {
    let sum = bytes.withUnsafeBytes { CRC32C.checksum($0, seed: CRC32C.checksum(Array(name().utf8))) }
    return Array("GDC".utf8) + [1] + withUnsafeBytes(of: sum.bigEndian, Array.init)
  }
}

extension DocumentContent.Blob {
  var chunks: [BlobChunk] {
    (0..<(size + BlobChunk.bytesMax - 1) / BlobChunk.bytesMax).map { BlobChunk(blob: self, number: $0) }
  }
}

/// The folders and buckets that hold chunks.
struct Tiers: Sendable {
  private static let headerBytes = 8
  private static let threadCount = 16

  private let stores: [StorageClass: any ObjectStore]
  private let archive: (any ObjectStore)?
  /// Calls of a store block.
  private let threads = NIOThreadPool(numberOfThreads: threadCount)

  init(_ settings: DocumentSettings) {
    func open(_ place: ArchiveSettings) -> any ObjectStore {
      settings.marksFolder.map { openArchive(place, notedIn: $0) } ?? openArchive(place)
    }
    (stores, archive) = (settings.tiers.mapValues(open), settings.archive.map(open))
    threads.start()
  }

  var hasArchive: Bool { archive != nil }

  /// Returns when the bytes are durable.
  func put(_ bytes: ArraySlice<UInt8>, as chunk: BlobChunk, of content: DocumentContent, backsUp: Bool) async throws {
    try await threads.runIfActive {
      var stored = chunk.header(for: bytes)
      stored += bytes
      try self[content.tier].keep(chunk.name(move: content.move), stored)
      if backsUp { try archive?.keep(chunk.name(), stored) }
    }
  }

  /// The archive stands in for a tier that lacks the chunk, as after a restore.
  func get(_ chunk: BlobChunk, of content: DocumentContent) async throws -> ArraySlice<UInt8> {
    @Sendable func read(_ name: String, from store: any ObjectStore) throws -> ArraySlice<UInt8> {
      let stored = try store.get(name)
      let bytes = stored.dropFirst(Self.headerBytes)
      guard bytes.count == chunk.size, stored.starts(with: chunk.header(for: bytes)) else {
        throw ObjectStoreError(.damaged, "the chunk \(content.tier.rawValue)/\(name) is damaged")
      }
      return bytes
    }
    return try await threads.runIfActive {
      do { return try read(chunk.name(move: content.move), from: self[content.tier]) } catch {
        guard let archive, let bytes = try? read(chunk.name(), from: archive) else { throw error }
        return bytes
      }
    }
  }

  func delete(_ blob: DocumentContent.Blob, of content: DocumentContent) async throws {
    try await threads.runIfActive {
      for chunk in blob.chunks { try self[content.tier].delete(chunk.name(move: content.move)) }
    }
  }

  func deleteBackup(of blob: DocumentContent.Blob) async throws {
    try await threads.runIfActive { for chunk in blob.chunks { try archive?.delete(chunk.name()) } }
  }

  /// A crash can leave the hidden file of a put in a folder. A listing removes those that are a day old.
  func removeUnfinishedFiles(_ settings: DocumentSettings) async throws {
    for case .folder(let path) in settings.stores.map(\.place) {
      try await threads.runIfActive { try FolderStore(path).forEach(prefix: "") { _ in } }
    }
  }

  private subscript(tier: StorageClass) -> any ObjectStore {
    guard let store = stores[tier] else { fatalError("The settings give every tier a place.") }
    return store
  }
}

extension ObjectStore {
  /// A chunk's name stands for its bytes, so a taken name means that an earlier attempt has succeeded.
  fileprivate func keep(_ name: String, _ bytes: [UInt8]) throws {
    do { try put(name, bytes) } catch { if error.kind != .exists { throw error } }
  }
}
