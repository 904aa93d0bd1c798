public import Environment

/// An object store in memory that fails by order or by chance.
///
/// `@unchecked Sendable`: a simulation has one thread.
public final class SimulatedObjectStore: ObjectStore, @unchecked Sendable {
  /// Every call fails.
  public var isAway: Bool = false
  /// Of a thousand calls, so many fail or spoil a bit. A put that fails may have happened.
  public var faultsPerMille: UInt64 = 0
  /// The time that new objects get.
  public var wallTimeMs: () -> UInt64 = { 0 }
  /// Puts that stored something.
  public private(set) var putCount: Int = 0
  public private(set) var getCount: Int = 0
  /// Ascending by name.
  public private(set) var objects: [StoredObject] = []
  private var contents: [String: [UInt8]] = [:]
  private var random: SeededRandom

  public init(seed: UInt64 = 1) { random = SeededRandom(seed: seed) }

  public func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    try mayFail("write", name)
    guard contents[name] == nil else { throw ObjectStoreError(.exists, "\(name) exists") }
    contents[name] = bytes
    putCount += 1
    objects.insert(
      StoredObject(name: name, sizeBytes: UInt64(bytes.count), writtenAtMs: wallTimeMs()), at: position(of: name))
    if strikes() { spoil(name) } else { try mayFail("confirm", name) }
  }

  public func get(_ name: String) throws(ObjectStoreError) -> [UInt8] {
    getCount += 1
    try mayFail("read", name)
    guard let bytes: [UInt8] = contents[name] else { throw ObjectStoreError(.notFound, "\(name) is missing") }
    return strikes() ? spoilt(bytes) : bytes
  }

  public func list(prefix: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    try mayFail("list", prefix)
    let first: Int = position(of: max(prefix, after.map { $0 + "\0" } ?? prefix))
    return Array(objects[first...].prefix(limit).prefix { $0.name.hasPrefix(prefix) })
  }

  /// It does not fail by chance. A bad copy that also cannot be deleted is damage, which no writer can prevent.
  public func delete(_ name: String) throws(ObjectStoreError) {
    guard !isAway else { throw ObjectStoreError(.unavailable, "cannot delete \(name)") }
    if contents.removeValue(forKey: name) != nil { objects.remove(at: position(of: name)) }
  }

  /// Flips one bit of an object.
  public func spoil(_ name: String) {
    if let bytes: [UInt8] = contents[name] { contents[name] = spoilt(bytes) }
  }

  /// Runs `body` while the store has no faults.
  public func sound<Value>(_ body: () throws -> Value) rethrows -> Value {
    let before: (Bool, UInt64) = (isAway, faultsPerMille)
    (isAway, faultsPerMille) = (false, 0)
    defer { (isAway, faultsPerMille) = before }
    return try body()
  }

  private func strikes() -> Bool { faultsPerMille > 0 && random.chance(faultsPerMille, in: 1_000) }

  private func mayFail(_ action: String, _ name: String) throws(ObjectStoreError) {
    if isAway || strikes() { throw ObjectStoreError(.unavailable, "cannot \(action) \(name)") }
  }

  private func spoilt(_ bytes: [UInt8]) -> [UInt8] {
    var copy: [UInt8] = bytes
    if !copy.isEmpty { copy[Int(random.below(UInt64(copy.count)))] ^= 1 << UInt8(random.below(8)) }
    return copy
  }

  /// That of the first object whose name is not below `name`.
  private func position(of name: String) -> Int {
    var (low, high): (Int, Int) = (0, objects.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if objects[middle].name < name { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
