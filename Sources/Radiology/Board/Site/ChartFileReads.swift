internal import HTTPServer
internal import Records
internal import Synchronization

/// Looks up the item of a chart that names a file, and bounds how many such files are read at once.
final class ChartFileReads: Sendable {
  private let queries: ChartQueries
  private let kind: String
  private let countMax: Int
  private let count = Atomic(0)

  init(of kind: String, countMax: Int, queries: ChartQueries) {
    self.kind = kind
    self.countMax = countMax
    self.queries = queries
  }

  /// - Parameter read: gets nil if the chart has no such item.
  func answer<Schema>(of id: String, key: String, read: (Entity<Schema>?) async -> HTTPAnswer) async -> HTTPAnswer {
    defer { count.subtract(1, ordering: .relaxed) }
    guard count.add(1, ordering: .relaxed).newValue <= countMax else {
      return HTTPAnswer(status: 503, text: "Too many \(kind) are being read. Try again.")
    }
    guard let items = try? await queries.items(of: id, key: key) else {
      return HTTPAnswer(status: 503, text: "The database does not answer.")
    }
    return await read(items.first.map { Entity($0) })
  }
}
