/// A node of an ``OverlayTree``. Written only while one reference exists; otherwise copied first.
final class OverlayNode {
  /// Leaf: its rows. Inner node: only the keys count, and that of `entries[i]` is the least key below `children[i + 1]`.
  fileprivate(set) var entries: ContiguousArray<OverlayEntry>
  /// Inner node only: one more than `entries`.
  fileprivate(set) var children: ContiguousArray<OverlayNode>

  static let entriesMax = 64

  init(entries: some Sequence<OverlayEntry> = [], children: ContiguousArray<OverlayNode> = []) {
    self.entries = []
    self.entries.reserveCapacity(Self.entriesMax + 1)
    self.entries += entries
    self.children = children
  }

  func copy() -> OverlayNode { OverlayNode(entries: entries, children: children) }

  var isLeaf: Bool { children.isEmpty }

  /// The number of keys below `key`.
  @inline(__always) func lowerBound(_ key: OverlayKey) -> Int {
    entries.withUnsafeBufferPointer { entries in
      var low = 0
      var high = entries.count
      while low < high {
        let middle = (low + high) / 2
        if entries[middle].key.order(key) < 0 { low = middle + 1 } else { high = middle }
      }
      return low
    }
  }

  /// What this leaf says of the key.
  @inline(__always) func find(_ key: OverlayKey) -> OverlayLookup {
    let index = lowerBound(key)
    return has(key, at: index) ? entries[index].lookup : .absent
  }

  @inline(__always) private func has(_ key: OverlayKey, at index: Int) -> Bool {
    index < entries.count && entries[index].key.order(key) == 0
  }

  /// Nil for a leaf.
  @inline(__always) func child(holding key: OverlayKey) -> Unmanaged<OverlayNode>? {
    children.withUnsafeBufferPointer {
      $0.isEmpty ? nil : Unmanaged.passUnretained($0[childIndex(key)])
    }
  }

  func forEachRow<Failure: Error>(
    _ add: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(Failure) -> Void
  ) throws(Failure) {
    for child: OverlayNode in children { try child.forEachRow(add) }
    guard isLeaf else { return }
    for entry: OverlayEntry in entries { try add(entry.key.bytes, entry.value) }
  }

  /// The child whose range holds `key`.
  @inline(__always) func childIndex(_ key: OverlayKey) -> Int {
    let index = lowerBound(key)
    return has(key, at: index) ? index + 1 : index
  }
}

/// What one insertion did to a node.
struct OverlayChange {
  /// The entry that was there. Its value's bytes may be overwritten by now.
  var replaced: OverlayEntry?
  /// The new value took the place of the old one in the arena.
  var isInPlace: Bool = false
  /// The new right half where the node was full, and its first entry.
  var split: (least: OverlayEntry, right: OverlayNode)?
}

extension OverlayNode {
  func set(_ key: OverlayKey, _ value: UnsafeRawBufferPointer?, in arena: inout OverlayArena) -> OverlayChange {
    guard isLeaf else {
      let index: Int = childIndex(key)
      if !isKnownUniquelyReferenced(&children[index]) { children[index] = children[index].copy() }
      var change: OverlayChange = children[index].set(key, value, in: &arena)
      if let split = change.split { change.split = insert(split.right, least: split.least, after: index) }
      return change
    }
    let index: Int = lowerBound(key)
    guard has(key, at: index) else { return OverlayChange(split: insert(arena.add(key, value), at: index)) }
    let old: OverlayEntry = entries[index]
    let isInPlace: Bool = value?.count ?? 0 <= old.valueBytes && !arena.hasCopies()
    if isInPlace { entries[index].overwrite(with: value) } else { entries[index] = arena.add(key, value) }
    return OverlayChange(replaced: old, isInPlace: isInPlace)
  }

  /// Returns the right half if the leaf was full.
  private func insert(_ entry: OverlayEntry, at index: Int) -> (least: OverlayEntry, right: OverlayNode)? {
    // Where keys ascend, leaves stay full and nothing moves.
    if index == Self.entriesMax { return (entry, OverlayNode(entries: [entry])) }
    entries.insert(entry, at: index)
    guard entries.count > Self.entriesMax else { return nil }
    let middle: Int = entries.count / 2
    let right: OverlayNode = OverlayNode(entries: entries[middle...])
    entries.removeSubrange(middle...)
    return (right.entries[0], right)
  }

  /// Returns the right half if the inner node was full.
  private func insert(
    _ child: OverlayNode, least: OverlayEntry, after index: Int
  ) -> (least: OverlayEntry, right: OverlayNode)? {
    entries.insert(least, at: index)
    children.insert(child, at: index + 1)
    guard children.count > Self.entriesMax else { return nil }
    let middle: Int = entries.count / 2
    let right: OverlayNode = OverlayNode(
      entries: entries[(middle + 1)...], children: ContiguousArray(children[(middle + 1)...]))
    defer {
      entries.removeSubrange(middle...)
      children.removeSubrange((middle + 1)...)
    }
    return (entries[middle], right)
  }
}

/// What one removal took from a node.
struct OverlayErasure {
  var count = 0
  /// Of the keys and values that went.
  var bytes = 0
}

extension OverlayNode {
  /// Takes out the values, not the tombstones, with `from` ≤ key < `to`. An inner node without children is left empty: the
  /// one above takes it out. Every leaf stays as deep as it was.
  func erase(_ from: OverlayKey, _ to: OverlayKey, _ erasure: inout OverlayErasure) {
    guard !isLeaf else { return eraseInLeaf(from, to, &erasure) }
    for index in (childIndex(from)...childIndex(to)).reversed() {
      if !isKnownUniquelyReferenced(&children[index]) { children[index] = children[index].copy() }
      children[index].erase(from, to, &erasure)
      guard children[index].isEmpty else { continue }
      children.remove(at: index)
      if !entries.isEmpty { entries.remove(at: max(index - 1, 0)) }
    }
  }

  private var isEmpty: Bool { entries.isEmpty && children.isEmpty }

  private func eraseInLeaf(_ from: OverlayKey, _ to: OverlayKey, _ erasure: inout OverlayErasure) {
    let found = lowerBound(from)..<lowerBound(to)
    var kept = found.lowerBound
    for index in found {
      guard entries[index].value != nil else {
        entries[kept] = entries[index]
        kept += 1
        continue
      }
      erasure.count += 1
      erasure.bytes += entries[index].bytes
    }
    entries.removeSubrange(kept..<found.upperBound)
  }
}
