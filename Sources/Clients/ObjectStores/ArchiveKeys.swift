internal import Bytes
internal import Ciphers
internal import Client
public import Environment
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

  private struct State: Sendable {
    var rings: [String: KeyRing] = [:]
    var ciphers: [String: AES256GCM] = [:]
    var checkedAt: ContinuousClock.Instant?
  }

  static let prefix: String = "keys/"
  /// So often a writer makes sure that its rings are stored under the current master key.
  private static let checkInterval: Duration = .seconds(60)

  private let store: any ObjectStore
  private let source: MasterKeySource
  /// The data directory that keeps the ``ArchiveMarks``.
  private let witness: String?
  private let state: Mutex<State> = Mutex(State())

  init(in store: any ObjectStore, master: MasterKeySource, witness: String? = nil) {
    self.witness = witness
    self.store = store
    source = master
  }

  /// The key to seal with. Its ring is durable.
  func current() throws(ObjectStoreError) -> Key {
    try state.withLock { (state: inout State) throws(ObjectStoreError) -> Key in
      if isDue(state) {
        try publish(&state, creating: true)
        // A node with a full disk must still make backups. The next check tries again.
        if let witness { try? ArchiveMarks.note(store, in: witness) }
      }
      guard let first = state.ciphers.min(by: { $0.key < $1.key }) else {
        fatalError("An archive was left without a key.")
      }
      return Key(id: first.key, cipher: first.value)
    }
  }

  func cipher(_ id: String) throws(ObjectStoreError) -> AES256GCM {
    try state.withLock { (state: inout State) throws(ObjectStoreError) -> AES256GCM in
      if let known: AES256GCM = state.ciphers[id] { return known }
      let failures: [String: ObjectStoreError] = try load(&state, try master()).failures
      if let loaded: AES256GCM = state.ciphers[id] { return loaded }
      throw failures[id]
        ?? ObjectStoreError(
          .damaged, "the archive's key ring \(Self.prefix)\(id.printable)-*\(KeyRing.suffix) is missing")
    }
  }

  func rewrap() throws(ObjectStoreError) {
    try state.withLock { (state: inout State) throws(ObjectStoreError) in try publish(&state, creating: false) }
  }

  /// A master key command runs only once, as for a node's disk.
  private func isDue(_ state: State) -> Bool {
    guard let checkedAt: ContinuousClock.Instant = state.checkedAt else { return true }
    guard case .file = source else { return false }
    return checkedAt + Self.checkInterval < .now
  }

  private func publish(_ state: inout State, creating: Bool) throws(ObjectStoreError) {
    let master: MasterKeys = try master()
    let (names, failures) = try load(&state, master)
    if state.rings.isEmpty {
      // With a second master key, no process could read the whole archive.
      if let failure = failures.min(by: { $0.key < $1.key }) { throw failure.value }
      guard creating else { return }
      Self.add(KeyRing.random(), to: &state)
    }
    for (id, ring) in state.rings {
      let name: String = "\(Self.prefix)\(id)-\(master.fingerprints[0])\(KeyRing.suffix)"
      guard !names.contains(name) else { continue }
      do { try store.put(name, ring.wrapped(under: master)) } catch { if error.kind != .exists { throw error } }
    }
    state.checkedAt = .now
  }

  /// Returns the names of all stored rings, and by id why some did not open.
  private func load(
    _ state: inout State, _ master: MasterKeys
  ) throws(ObjectStoreError) -> (names: [String], failures: [String: ObjectStoreError]) {
    var (names, failures): ([String], [String: ObjectStoreError]) = ([], [:])
    try store.forEach(prefix: Self.prefix) { if $0.name.hasSuffix(KeyRing.suffix) { names.append($0.name) } }
    for name: String in names {
      let id: String = String(name.dropFirst(Self.prefix.count).prefix { $0 != "-" })
      guard state.rings[id] == nil else { continue }
      let bytes: [UInt8] = try store.get(name)
      do { Self.add(try KeyRing(wrapped: bytes, named: "\(name) of the archive", master: master), to: &state) } catch {
        failures[id] = ObjectStoreError(.refused, error.description)
      }
    }
    return (names, failures)
  }

  private static func add(_ ring: KeyRing, to state: inout State) {
    let id: String = ring.key(for: "archive id")[..<8].map(PercentText.digits).joined().lowercased()
    state.rings[id] = ring
    state.ciphers[id] = ring.cipher(for: "archive objects")
  }

  private func master() throws(ObjectStoreError) -> MasterKeys {
    do { return try MasterKeys(source) } catch { throw ObjectStoreError(.refused, error.description) }
  }
}

/// Stores an archive's key rings under the first master key too, so that earlier master keys may be forgotten.
public func rewrapArchiveKeys(_ settings: ArchiveSettings) throws(ObjectStoreError) {
  guard let master: MasterKeySource = settings.encryption else { return }
  try ArchiveKeys(in: openPlace(of: settings), master: master).rewrap()
}
