internal import FHIRModel
internal import FHIRSearch
internal import FHIRStore

/// Names the documents of one datastore that may need work. It keeps no checkpoint: the documents say what is coded.
struct DocumentFeed {
  private static let pageCount = 5_000
  private static let stepCount = 20
  /// Counts the versions of all types.
  private static let backlogStep = 200
  private static let documentsOfBinaryMax = 10_000

  private var followed: Int
  /// The newest are last, and are taken first. So a live report does not wait behind a first load.
  private var changed: [ResourceKey] = []
  /// The versions up to this number are still to be checked. The newest come first, since a crash leaves work there.
  private(set) var backlog: Int

  init(_ view: ResourceView) { (followed, backlog) = (view.count, view.count) }

  func isDone(with view: ResourceView) -> Bool { backlog == 0 && followed == view.count && changed.isEmpty }

  /// Documents that have changed, or whose Binary has.
  mutating func nextChanged(in view: ResourceView) async throws -> Set<ResourceKey> {
    // The table was restored.
    if view.count < followed { self = Self(view) }
    if view.count > followed, changed.count < Self.pageCount {
      let keys = try await follow(view)
      changed += keys
    }
    let step = Set(changed.suffix(Self.stepCount))
    changed.removeAll(where: step.contains)
    return step
  }

  private mutating func follow(_ view: ResourceView) async throws -> [ResourceKey] {
    let documents = try await view.changes(ofType: CodedDocument.type, after: followed, limit: Self.pageCount)
    let binaries = try await view.changes(ofType: "Binary", after: followed, limit: Self.pageCount)
    followed = [documents, binaries].filter { $0.count == Self.pageCount }.compactMap(\.last?.number).reduce(
      view.count, min)
    var keys = documents.filter { $0.number <= followed }.map(\.key)
    for (number, binary) in binaries where number <= followed {
      let query = try SearchQuery(type: CodedDocument.type, parameters: [("location", "\(binary)")], base: "")
      keys += try await view.matches(query, limit: Self.documentsOfBinaryMax).map(\.key)
    }
    return keys
  }

  mutating func nextOld(in view: ResourceView) async throws -> Set<ResourceKey> {
    if backlog == 0 { return [] }
    let end = backlog
    backlog = max(0, end - Self.backlogStep)
    let page = try await view.changes(ofType: CodedDocument.type, after: backlog, limit: Self.backlogStep)
    return Set(page.filter { $0.number <= end }.map(\.key))
  }
}
