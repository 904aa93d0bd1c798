internal import Environment

/// Changes a store only while its cluster owns the region's archive.
///
/// It also keeps a missing disk from looking like an emptied archive. Nodes would then begin the recovery period anew.
final class FencedStore: Bucket {
  private let store: any Bucket
  private let ownership: ArchiveOwnership

  init(_ store: any Bucket, _ ownership: ArchiveOwnership) {
    self.store = store
    self.ownership = ownership
  }

  func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    try ownership.require()
    try store.put(name, bytes)
    // The disk may have left since the first check.
    try ownership.recheckIdentity()
  }

  func delete(_ name: String) throws(ObjectStoreError) {
    try ownership.require()
    try store.delete(name)
  }

  func get(_ name: String) throws(ObjectStoreError) -> [UInt8] {
    do { return try store.get(name) } catch { throw try confirmed(error) }
  }

  func get(_ name: String, tag: String?, from offset: UInt64, count: Int) throws(ObjectStoreError) -> [UInt8] {
    do { return try store.get(name, tag: tag, from: offset, count: count) } catch { throw try confirmed(error) }
  }

  func list(prefix: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    let objects = try store.list(prefix: prefix, after: after, limit: limit)
    if objects.isEmpty { try ownership.confirmIdentity() } else { try ownership.recheckIdentity() }
    return objects
  }

  /// Only the cluster's own archive can prove that an object is gone.
  private func confirmed(_ error: ObjectStoreError) throws(ObjectStoreError) -> ObjectStoreError {
    if error.kind == .notFound { try ownership.confirmIdentity() }
    return error
  }
}
