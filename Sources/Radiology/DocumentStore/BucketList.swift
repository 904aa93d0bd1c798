package import DocumentKit

package struct BucketList: Sendable {
  let catalogue: DocumentCatalogue

  /// Returns false if the name is taken.
  package func create(_ name: String, _ bucket: BucketRecord) async throws -> Bool {
    try await catalogue.commit([Shelf.buckets.row(name, bucket).replacing(nil)])
  }

  package func row(_ name: String) async throws -> Shelf<BucketRecord>.Row {
    guard let row = try await catalogue.get(name, in: .buckets) else { throw DocumentFault.noBucket }
    return row
  }

  package func change(_ name: String, _ edit: (inout BucketRecord) -> Void) async throws {
    try await DocumentCatalogue.retrying {
      let old = try await row(name)
      return try await catalogue.commit([old.with(edit).replacing(old)])
    }
  }

  /// A deletion marks the bucket and then looks for objects. A writer adds its object and then looks for the mark. So one
  /// sees the other, although writers do not lock the bucket.
  package func delete(_ name: String, whenEmpty tidy: () async throws -> Void) async throws {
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
      if try await row(name).value.isClosing { try await change(name) { $0.isClosing = false } }
      return true
    } catch DocumentFault.noBucket {
      return false
    }
  }
}
