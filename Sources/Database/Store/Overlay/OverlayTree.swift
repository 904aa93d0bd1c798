/// What a generation says of one key.
enum OverlayLookup {
  /// Nothing: an older generation or the file decides.
  case absent
  case deleted
  case value([UInt8])
}

/// Takes a key and its value; nil is a tombstone. Both are valid during the call only.
typealias RowConsumer = (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(StoreError) -> Void

/// One generation of the overlay: an ordered map from keys to values or tombstones, with the semantics of a value.
///
/// A copy shares every node and the arena; writing to either side afterwards copies the nodes on the path.
/// So a view pins the newest state without stopping writes, and may read its copy on another thread. A B+tree whose nodes
/// are not merged: a deletion is an entry too, and what is erased is mostly whole nodes.
struct OverlayTree {
  private(set) var root = OverlayNode()
  /// Whoever reads the nodes must hold this too.
  private(set) var arena: OverlayArena = OverlayArena()
  private(set) var count = 0
  /// The size of the entries, with an allowance for each.
  private(set) var bytes = 0
  /// Bytes in the arena that belong to replaced and erased rows.
  private(set) var unusedBytes: Int = 0

  /// How many of the entries are tombstones.
  private(set) var tombstones: Int = 0

  var isEmpty: Bool { count == 0 }

  /// An estimate of the memory that the tree holds. A few unused bytes are left out.
  var memoryBytes: Int { bytes + max(unusedBytes - Self.unusedBytesTolerated, 0) }

  /// Covers the entry itself, free places in nodes, and the unused ends of the arena's blocks.
  static let entryBytes = 128
  static let unusedBytesTolerated: Int = 256 << 10
  /// Copying a larger tree would hold the loop for too long. Its unused bytes bring its flush nearer instead.
  static let copiedBytesMax: Int = 1 << 20

  func find(_ bytes: [UInt8]) -> OverlayLookup {
    if count == 0 { return .absent }
    // The root holds all of them for as long as this takes: counting references would be most of the work.
    return withExtendedLifetime((root, arena)) {
      OverlayKey.with(bytes) { (key: OverlayKey) in
        var node = Unmanaged.passUnretained(root)
        while let child = node._withUnsafeGuaranteedRef({ $0.child(holding: key) }) { node = child }
        return node._withUnsafeGuaranteedRef { $0.find(key) }
      }
    }
  }

  mutating func set(_ key: [UInt8], _ value: [UInt8]?) {
    OverlayKey.with(key) { (key: OverlayKey) in
      guard let value else { return set(key, nil) }
      value.withUnsafeBytes { set(key, $0) }
    }
    dropUnusedBytes()
  }

  mutating func put(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) {
    set(OverlayKey(key), value)
    dropUnusedBytes()
  }

  private mutating func set(_ key: OverlayKey, _ value: UnsafeRawBufferPointer?) {
    if !isKnownUniquelyReferenced(&root) { root = root.copy() }
    let change: OverlayChange = root.set(key, value, in: &arena)
    bytes += value?.count ?? 0
    if value == nil { tombstones += 1 }
    if let old: OverlayEntry = change.replaced {
      if old.value == nil { tombstones -= 1 }
      bytes -= old.valueBytes
      unusedBytes += change.isInPlace ? old.valueBytes - (value?.count ?? 0) : old.bytes
    } else {
      count += 1
      bytes += key.bytes.count + Self.entryBytes
    }
    if let split = change.split { root = OverlayNode(entry: split.least, children: [root, split.right]) }
  }

  /// Hands every entry to `add`, in key order.
  func forEach(_ add: RowConsumer) throws(StoreError) {
    defer { withExtendedLifetime(arena) {} }
    try root.forEachRow(add)
  }

  /// Takes the values with `from` ≤ key < `to` out, as if they had never been set; tombstones stay. Returns how many
  /// that were.
  @discardableResult
  mutating func erase(from: [UInt8], to: [UInt8]) -> Int {
    guard count > 0, compareBytes(from, to) < 0 else { return 0 }
    if !isKnownUniquelyReferenced(&root) { root = root.copy() }
    var erasure = OverlayErasure()
    OverlayKey.with(from) { (from: OverlayKey) in OverlayKey.with(to) { root.erase(from, $0, &erasure) } }
    while root.children.count == 1 { root = root.children[0] }
    count -= erasure.count
    bytes -= erasure.bytes + erasure.count * Self.entryBytes
    unusedBytes += erasure.bytes
    dropUnusedBytes()
    return erasure.count
  }

  /// Copies a small tree into a new arena once most of the old one is unused.
  private mutating func dropUnusedBytes() {
    guard unusedBytes > max(Self.unusedBytesTolerated, bytes), bytes <= Self.copiedBytesMax else { return }
    var fresh: OverlayTree = OverlayTree()
    withExtendedLifetime(arena) { root.forEachRow { fresh.set(OverlayKey($0), $1) } }
    self = fresh
  }
}
