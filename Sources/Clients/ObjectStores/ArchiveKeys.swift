internal import Bytes
internal import Ciphers
internal import Client
public import Environment
internal import Glibc
internal import KeyRings
public import Settings
internal import Synchronization

/// The key rings of an archive. They lie in the archive itself, so the master key alone opens it.
///
/// A ring is the object `keys/ID-FINGERPRINT.keyring`, once for each master key that has wrapped it. Processes that begin at
/// the same time may each make a ring. That does no harm, because each object names its own.
final class ArchiveKeys: Sendable {
  struct Key: Sendable {
    let id: String
    let cipher: AES256GCM
  }

  /// A ring as the store has it.
  private struct Copy: Equatable, Sendable {
    let name: String
    let bytes: [UInt8]

    var id: String { String(name.dropFirst(ArchiveKeys.prefix.count).prefix { $0 != "-" }) }
    /// That in the name. A rotation also rewraps the files under its folder, and does not rename them.
    var fingerprint: String { String(name.drop { $0 != "-" }.dropFirst().prefix(while: \.isHexDigit)) }

    func isUnderFirstKey(of master: MasterKeys) -> Bool {
      fingerprint == master.fingerprints[0] && (try? KeyRing(wrapped: bytes, named: name, master: master.first)) != nil
    }
  }

  private struct State: Sendable {
    var rings: [String: KeyRing] = [:]
    var ciphers: [String: AES256GCM] = [:]
    /// By id, the copies under the current master key. Empty before they were checked, and after a failure.
    var published: [String: Copy] = [:]
    var keyFileTag: String?
    var isMarked = false
  }

  static let prefix: String = "keys/"
  private static let attemptsMax = 5

  private let store: any ObjectStore
  private let source: MasterKeySource
  /// Keeps the ``TierMarks``.
  private let marksFolder: String?
  private let state: Mutex<State> = Mutex(State())

  init(in store: any ObjectStore, master: MasterKeySource, marksFolder: String? = nil) {
    self.marksFolder = marksFolder
    self.store = store
    source = master
  }

  /// The key to seal with. An object counts as stored only after ``confirm(_:)``.
  func current() throws(ObjectStoreError) -> Key {
    try state.withLock { (state: inout State) throws(ObjectStoreError) -> Key in
      if state.published.isEmpty { try publish(&state, creating: true) }
      guard let first = state.ciphers.min(by: { $0.key < $1.key }) else {
        fatalError("An archive was left without a key.")
      }
      return Key(id: first.key, cipher: first.value)
    }
  }

  /// Makes sure that the store has this ring. It follows the put, because the disk may be replaced just before that.
  ///
  /// It costs one small read. A master key command runs again only if the ring is gone or has changed.
  func confirm(_ id: String) throws(ObjectStoreError) {
    let expected = state.withLock { $0.published[id] }
    let isStored = expected.map { (try? store.get($0.name)) == $0.bytes } ?? false
    try state.withLock { (state: inout State) throws(ObjectStoreError) in
      if !isStored || state.keyFileTag != keyFileTag { try publish(&state, creating: true) }
      // A full disk must not stop writes to a tier elsewhere. The next put tries again.
      if let marksFolder, !state.isMarked { state.isMarked = (try? TierMarks.note(store, in: marksFolder)) != nil }
    }
  }

  func cipher(_ id: String) throws(ObjectStoreError) -> AES256GCM {
    try state.withLock { (state: inout State) throws(ObjectStoreError) -> AES256GCM in
      if let known: AES256GCM = state.ciphers[id] { return known }
      let failures = Self.open(try copies(), with: try master(), into: &state)
      if let loaded: AES256GCM = state.ciphers[id] { return loaded }
      throw failures[id]
        ?? ObjectStoreError(
          .damaged, "the archive's key ring \(Self.prefix)\(id.printable)-*\(KeyRing.suffix) is missing")
    }
  }

  /// Deletes a copy only if its ring was read back under the current master key.
  func rewrap(removing isForgotten: (_ fingerprint: String) -> Bool) throws(ObjectStoreError) {
    var state = State()
    for copy in try publish(&state, creating: false) where isForgotten(copy.fingerprint) {
      if let kept = state.published[copy.id], kept.fingerprint != copy.fingerprint { try store.delete(copy.name) }
    }
  }

  /// Throws unless each ring has a copy that opens. Writes nothing.
  func check(withFirstKeyAlone: Bool) throws(ObjectStoreError) {
    var state = State()
    let stored = try copies()
    let all = try master()
    let failures = Self.open(stored, with: withFirstKeyAlone ? all.first : all, into: &state)
    let closed = failures.filter { state.rings[$0.key] == nil }
    if let failure = closed.min(by: { $0.key < $1.key }) { throw failure.value }
  }

  /// Stores all known rings under the current master key, and returns the store's copies.
  ///
  /// It ends only after it has seen the copies, and then their key as the current one. So a rotation that forgets this key
  /// begins later, and finds them.
  @discardableResult
  private func publish(_ state: inout State, creating: Bool) throws(ObjectStoreError) -> [Copy] {
    state.published = [:]
    state.isMarked = false
    var written: [Copy] = []
    for _ in 0..<Self.attemptsMax {
      let stored = try copies()
      state.keyFileTag = keyFileTag
      let master = try master()
      let failures = Self.open(stored, with: master, into: &state)
      if state.rings.isEmpty {
        // With a second master key, no process could read the whole archive.
        if let failure = failures.min(by: { $0.key < $1.key }) { throw failure.value }
        if creating { Self.add(KeyRing.random(), to: &state) }
      }
      let current = stored.filter { $0.isUnderFirstKey(of: master) }
      let missing = state.rings.filter { ring in !current.contains { $0.id == ring.key } }
      for (id, ring) in missing { written.append(try write(ring, id: id, under: master, beside: stored)) }
      guard missing.isEmpty else { continue }
      for copy in written where !master.fingerprints.contains(copy.fingerprint) { try? store.delete(copy.name) }
      // In a folder, another writer may have died before it synced the name. A second put syncs it.
      for copy in current where !written.contains(copy) { try store.keep(copy.name, copy.bytes) }
      for copy in current { state.published[copy.id] = copy }
      return stored
    }
    throw ObjectStoreError(.unavailable, "the archive does not return the key ring that was written to it")
  }

  private func write(_ ring: KeyRing, id: String, under master: MasterKeys, beside stored: [Copy])
    throws(ObjectStoreError) -> Copy
  {
    var stem = "\(Self.prefix)\(id)-\(master.fingerprints[0])"
    // A copy that seems damaged stays, because only its reading may have failed.
    if stored.contains(where: { $0.name == stem + KeyRing.suffix }) { stem += "-\(UInt32.random(in: 0 ... .max))" }
    let copy = Copy(name: stem + KeyRing.suffix, bytes: ring.wrapped(under: master))
    try store.keep(copy.name, copy.bytes)
    return copy
  }

  private func copies(attempt: Int = 1) throws(ObjectStoreError) -> [Copy] {
    var found: [Copy] = []
    do throws(ObjectStoreError) {
      try store.forEach(prefix: Self.prefix) { object throws(ObjectStoreError) in
        guard object.name.hasSuffix(KeyRing.suffix) else { return }
        found.append(Copy(name: object.name, bytes: try store.get(object.name)))
      }
    } catch {
      // A rotation has replaced a copy since the listing.
      guard error.kind == .notFound, attempt < Self.attemptsMax else { throw error }
      return try copies(attempt: attempt + 1)
    }
    return found
  }

  /// Returns by id why some did not open.
  private static func open(_ copies: [Copy], with master: MasterKeys, into state: inout State)
    -> [String: ObjectStoreError]
  {
    var failures: [String: ObjectStoreError] = [:]
    for copy in copies where state.rings[copy.id] == nil {
      do throws(KeyRingError) {
        add(try KeyRing(wrapped: copy.bytes, named: "\(copy.name) of the archive", master: master), to: &state)
      } catch {
        failures[copy.id] = ObjectStoreError(.refused, error.description)
      }
    }
    return failures
  }

  private static func add(_ ring: KeyRing, to state: inout State) {
    let id: String = ring.key(for: "archive id")[..<8].map(PercentText.digits).joined().lowercased()
    state.rings[id] = ring
    state.ciphers[id] = ring.cipher(for: "archive objects")
  }

  /// Changes when the master key file does.
  private var keyFileTag: String? {
    var status = stat()
    guard case .file(let path) = source, stat(path, &status) == 0 else { return nil }
    return "\(status.st_ino)-\(FolderListing.tag(of: status))"
  }

  private func master() throws(ObjectStoreError) -> MasterKeys {
    do { return try MasterKeys(source) } catch { throw ObjectStoreError(.refused, error.description) }
  }
}

/// Stores an archive's key rings under the first master key too, so that earlier master keys may be forgotten.
///
/// - Parameter isForgotten: whether to delete the copies under another master key then.
public func rewrapArchiveKeys(
  _ settings: ArchiveSettings, removing isForgotten: (_ fingerprint: String) -> Bool = { _ in false }
) throws(ObjectStoreError) {
  guard let master: MasterKeySource = settings.encryption else { return }
  try ArchiveKeys(in: openPlace(of: settings), master: master).rewrap(removing: isForgotten)
}

/// Throws unless the archive's master keys open every key ring in it.
package func checkArchiveKeys(_ settings: ArchiveSettings, withFirstKeyAlone: Bool) throws(ObjectStoreError) {
  guard let master: MasterKeySource = settings.encryption else { return }
  try ArchiveKeys(in: openPlace(of: settings), master: master).check(withFirstKeyAlone: withFirstKeyAlone)
}
