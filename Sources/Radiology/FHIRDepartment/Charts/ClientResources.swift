internal import FHIRModel
internal import FHIRStore
internal import Items

/// What clients have stored for a Patient before a merge retired it. The store itself redirects later writes.
struct ClientResources {
  let retired: ResourceKey
  let store: ResourceStore

  /// Gives each a version that refers to the survivor. It may stop anywhere, and be repeated.
  func move() async throws {
    var position: Int? = 0
    while let start = position { position = try await store.write { try await plan(after: start, in: $0) }.value }
  }

  func areLeftBehind() async throws -> Bool {
    var position: Int? = 0
    while let start = position {
      if try await store.wouldChange({ position = try await plan(after: start, in: $0) }) { return true }
    }
    return false
  }

  /// Returns where the next commit starts; nil at the end.
  private func plan(after number: Int, in draft: WriteDraft) async throws -> Int? {
    let merges = MergedPatients(in: draft)
    guard try await merges.survivor(of: retired.description) != nil else { return nil }
    let page = try await draft.referrers(to: retired, after: number)
    for version in page {
      let old = try version.resource()
      let new = try await merges.relinked(old)
      guard new != old else { continue }
      try await draft.put(new)
      if version.key.type == CodedDocument.type { try await draft.replaceCodes(of: version.key, byThoseOf: new) }
    }
    return page.last?.number
  }
}
