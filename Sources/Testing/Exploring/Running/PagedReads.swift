internal import CallAnalysis
internal import Client
internal import Expressions
internal import Items
internal import TableKit

/// Sends the reads of one case that come in pages, and lets a ``PageCutter`` change them.
actor PagedReads {
  private let tables: ExploredTables
  private var cutter = PageCutter()

  init(_ tables: ExploredTables) { self.tables = tables }

  /// Notes the page in the attempt, and takes back a failure that cannot happen there. Other calls pass as they are.
  func answer(
    _ call: WaitingCall, noting attempt: inout Attempt, send: @Sendable (WaitingCall) async throws -> HTTPResponse
  ) async throws -> HTTPResponse {
    let failure = attempt.failure
    if failure?.cutsPage == true { attempt.failure = nil }
    guard call.kind != .write, let format = PageFormat.of(call.operation) else { return try await send(call) }
    var description = JSONValue.null
    if call.kind == .read, let table = call.tables.first { description = try await tables.describe(table, like: call) }
    let range = QueriedRange(call, description: description)
    guard range != nil || call.kind != .read else { return try await send(call) }

    var real = call
    real.request.body = cutter.translated(call.body, format).serialized
    var answer = try await send(real)
    var page = ResultPage(try JSONValue(parsing: answer.body), to: call.body, format)
    page.isScan = range?.isScan == true
    page.hasFilter = range?.hasFilter == true
    attempt.page = page
    guard answer.status == 200 else { return answer }

    var sizes = cutter.takeSizes(for: call.body, format)
    if let failure, failure.cutsPage {
      sizes = PageCutter.sizes(for: failure, of: page, isStream: call.kind == .stream)
      if !sizes.isEmpty { attempt.failure = failure }
    }
    guard let size = sizes.first else { return answer }
    let request = cutter.translated(call.body, format, size: size)
    real.request.body = request.serialized
    answer = try await send(real)
    let lastKey = String(decoding: TableDesign(description)?.primary.keys.last?.name ?? [], as: UTF8.self)
    let cut = cutter.translated(
      try JSONValue(parsing: answer.body), to: request, format, sizes: sizes, lastKey: lastKey)
    attempt.page = ResultPage(cut, to: call.body, format)
    answer.body = cut.serialized
    return answer
  }
}
