internal import Ciphers
internal import Environment
internal import Settings
internal import Synchronization

/// Seals objects if there is a master key. Objects from before that key stay readable.
///
/// | offset | bytes | field of a sealed object |
/// | ---: | ---: | --- |
/// | 0 | 8 | `GNTRYSEL` |
/// | 8 | 2 | format, 1 |
/// | 10 | 16 | the id of its key ring, as hexadecimal digits |
/// | 26 | any | the encrypted object and its seal; the context is the bytes before it and the object's name |
final class SealedStore: ObjectStore {
  static let magic: [UInt8] = Array("GNTRYSEL".utf8)
  private static let format: [UInt8] = [0, 1]
  private static let headerBytes: Int = 26

  private let store: any ObjectStore
  private let keys: Mutex<ArchiveKeys?>
  private let laterKey: @Sendable () -> MasterKeySource?

  init(
    _ store: any ObjectStore, master: MasterKeySource?, marksFolder: String? = nil,
    laterKey: @escaping @Sendable () -> MasterKeySource?
  ) {
    self.laterKey = laterKey
    self.store = store
    keys = Mutex(master.map { ArchiveKeys(in: store, master: $0, marksFolder: marksFolder) })
  }

  func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    guard let keys = keys.withLock({ $0 }) else { return try store.put(name, bytes) }
    let key = try keys.current()
    let header: [UInt8] = Self.magic + Self.format + Array(key.id.utf8)
    do { try store.put(name, header + key.cipher.sealed(bytes, context: header + Array(name.utf8))) } catch {
      guard error.kind == .exists else { throw error }
      // Callers take the earlier object for durable. Its writer may have failed before it stored the ring.
      let earlier = try store.get(name)
      _ = try opened(earlier, named: name)
      if earlier.starts(with: Self.magic) { try keys.confirm(Self.ringID(of: earlier)) }
      throw error
    }
    try keys.confirm(key.id)
  }

  func get(_ name: String) throws(ObjectStoreError) -> [UInt8] { try opened(store.get(name), named: name) }

  private static func ringID(of stored: [UInt8]) -> String { String(decoding: stored[10..<headerBytes], as: UTF8.self) }

  private func opened(_ stored: [UInt8], named name: String) throws(ObjectStoreError) -> [UInt8] {
    guard stored.starts(with: Self.magic) else { return stored }
    let damage: ObjectStoreError = ObjectStoreError(
      .damaged, "the archive's object \(name) is damaged: its seal does not open")
    guard stored.count >= Self.headerBytes else { throw damage }
    guard stored.starts(with: Self.magic + Self.format) else {
      throw ObjectStoreError(.refused, "the archive's object \(name) has a newer format: use the release that wrote it")
    }
    guard let keys: ArchiveKeys = keysToOpen() else {
      throw ObjectStoreError(.refused, "the archive is encrypted: name its master key with the setting 'encryption'")
    }
    let header: [UInt8] = Array(stored[..<Self.headerBytes])
    let cipher: AES256GCM = try keys.cipher(Self.ringID(of: stored))
    guard let bytes: [UInt8] = cipher.opened(Array(stored[Self.headerBytes...]), context: header + Array(name.utf8))
    else { throw damage }
    return bytes
  }

  func list(prefix: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    var (objects, position): ([StoredObject], String?) = ([], after)
    while objects.count < limit {
      let wanted: Int = limit - objects.count
      let page: [StoredObject] = try store.list(prefix: prefix, after: position, limit: wanted)
      objects += page.filter { !$0.name.hasPrefix(ArchiveKeys.prefix) && !$0.name.hasPrefix("owner/") }
      guard page.count == wanted else { break }
      position = page.last?.name
    }
    return objects
  }

  func delete(_ name: String) throws(ObjectStoreError) { try store.delete(name) }

  private func keysToOpen() -> ArchiveKeys? {
    keys.withLock { (held: inout ArchiveKeys?) -> ArchiveKeys? in
      if held == nil, let master: MasterKeySource = laterKey() { held = ArchiveKeys(in: store, master: master) }
      return held
    }
  }
}
