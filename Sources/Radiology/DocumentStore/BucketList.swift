package import DocumentKit
internal import Synchronization

package final class BucketList: Sendable {
  private static let recentTime = Duration.milliseconds(200)

  private let catalogue: DocumentCatalogue
  private let lastWritten = Mutex<(row: Shelf<BucketRecord>.Row, until: ContinuousClock.Instant)?>(nil)

  init(_ catalogue: DocumentCatalogue) { self.catalogue = catalogue }

  /// For a put, which reads its bucket again when it ends. That read also serves the put that follows at once.
  package func recent(_ name: String) async throws -> BucketRecord {
    if let (row, until) = lastWritten.withLock({ $0 }), row.name == name, .now < until { return row.value }
    return try await row(name).value
  }

  /// Returns false if the name is taken.
  package func create(_ name: String, _ bucket: BucketRecord) async throws -> Bool {
    try await catalogue.commit([Shelf.buckets.row(name, bucket).replacing(nil)])
  }

  package func row(_ name: String) async throws -> Shelf<BucketRecord>.Row {
    guard let row = try await catalogue.get(name, in: .buckets) else { throw DocumentFault.noBucket }
    return row
  }

  package func change(_ name: String, _ edit: (inout BucketRecord) -> Void) async throws {
    defer { lastWritten.withLock { $0 = nil } }
    try await DocumentCatalogue.retrying {
      let old = try await row(name)
      return try await catalogue.commit([old.with(edit).replacing(old)])
    }
  }

  /// A deletion marks the bucket and then looks for objects. A writer adds its object and then looks for the mark. So one
  /// sees the other, although writers do not lock the bucket.
  package func delete(_ name: String, whenEmpty tidy: () async throws -> Void) async throws {
    defer { lastWritten.withLock { $0 = nil } }
    try await DocumentCatalogue.retrying {
      let old = try await row(name)
      let closing = old.with { $0.isClosing = true }
      guard try await catalogue.commit([closing.replacing(old)]) else { return false }
      guard try await catalogue.page(of: .objects(name), limit: 1).rows.isEmpty else {
        throw DocumentFault.bucketNotEmpty
      }
      try await tidy()
      return try await catalogue.commit([closing.removal])
    }
  }

  /// Stops a deletion that is under way. Returns false if the bucket is gone.
  func keepOpen(_ name: String) async throws -> Bool {
    do {
      let row = try await row(name)
      lastWritten.withLock { $0 = (row, .now + Self.recentTime) }
      if row.value.isClosing { try await change(name) { $0.isClosing = false } }
      return true
    } catch DocumentFault.noBucket {
      return false
    }
  }
}
