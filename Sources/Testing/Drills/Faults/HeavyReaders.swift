internal import Admin
internal import Client
internal import Items
internal import Load
internal import OS
internal import ReportKit
internal import Synchronization
internal import Tables

/// Readers that ask for as much work as one request can: each goes through a large table of small items, page after page,
/// with a filter of a hundred operands that nothing passes.
final class HeavyReaders: Sendable {
  static let table = "gantry-drill-scanned"
  static let items = 100_000
  private static let batch = 25
  private static let writers = 8

  /// What came of the scans.
  struct Finding: Sendable, Equatable, CustomStringConvertible {
    var pages = 0
    var failed = 0
    var longestMs = 0.0

    var description: String {
      "\(pages) pages were scanned, the slowest in \(Decimals.fixed(longestMs, 0)) ms, and \(failed) failed"
    }
  }

  private struct State {
    var task: Task<Void, Never>?
    var finding = Finding()
  }

  private let state = Mutex(State())

  var finding: Finding { state.withLock { $0.finding } }

  // MARK: Reading

  /// So many read from now on, in place of those before.
  func read(_ count: Int, of view: ClusterView) {
    let endpoints = view.endpoints
    let region = view.region
    let next =
      count == 0 || endpoints.isEmpty
      ? nil
      : Task {
        await HTTPClient.during { http in
          let client = DynamoClient(
            endpoints: endpoints, region: region, http: http, retries: .none, skipsErrorRules: true)
          await self.read(count, by: client)
        }
      }
    state.withLock { state in
      defer { state.task = next }
      return state.task
    }?.cancel()
  }

  func stop() { state.withLock { $0.task }?.cancel() }

  private func read(_ count: Int, by client: DynamoClient) async {
    await withTaskGroup { group in
      for segment in 0..<count {
        group.addTask {
          let scan = Self.scan(segment, of: count)
          var start: AttributeMap?
          while !Task.isCancelled { start = await self.readPage(scan, after: start, by: client) }
        }
      }
    }
  }

  /// Returns where the next page begins; nil: at the beginning.
  private func readPage(_ scan: TableRead, after start: AttributeMap?, by client: DynamoClient) async -> AttributeMap? {
    let began = ContinuousClock.now
    do {
      let page = try await TableClient(Self.table, client).page(scan, after: start)
      let took = Clocks.seconds(ContinuousClock.now - began) * 1_000
      state.withLock { state in
        state.finding.pages += 1
        state.finding.longestMs = max(state.finding.longestMs, took)
      }
      return page.next
    } catch {
      if !Task.isCancelled { state.withLock { $0.finding.failed += 1 } }
      return start
    }
  }

  private static func scan(_ segment: Int, of count: Int) -> TableRead {
    var read = TableRead.scan
    let operands = (1...100).map { read.placeholders.value(.number(Number(-$0))) }
    read.filter = "n IN (\(operands.joined(separator: ",")))"
    read.isConsistent = false
    read.segment = (number: segment, count: count)
    return read
  }

  // MARK: The table

  static func makeTable(by client: DynamoClient, _ notes: @Sendable (String) -> Void) async throws {
    notes("filling a table with \(items) items to be scanned")
    try await client.createTable(named: table, request: TableRequests.simple(table))
    try await withThrowingTaskGroup { group in
      for writer in 0..<writers {
        group.addTask {
          for first in stride(from: writer * batch, to: items, by: writers * batch) {
            try await fill(first, by: client)
          }
        }
      }
      try await group.waitForAll()
    }
  }

  /// Again until all of it was taken: to put an item twice does no harm.
  private static func fill(_ first: Int, by client: DynamoClient) async throws {
    let puts = (first..<min(first + batch, items))
      .map { #"{"PutRequest":{"Item":{"id":{"S":"\#($0)"},"n":{"N":"\#($0)"}}}}"# }
    let body = Array(#"{"RequestItems":{"\#(table)":[\#(puts.joined(separator: ","))]}}"#.utf8)
    while true {
      let answer = try JSONValue(parsing: try await client.call("BatchWriteItem", body: body))
      guard case .object(let rest)? = answer["UnprocessedItems"], !rest.isEmpty else { return }
      try await TaskTimer.sleep(for: .milliseconds(20))
    }
  }
}

extension Drill {
  /// Whether it needs the table of ``HeavyReaders``.
  var scans: Bool { timeline.contains { $0.fault is ScanTable } }
}
