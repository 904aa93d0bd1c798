internal import Coordinator
internal import HTTPServer
internal import Items
internal import Messages

/// Fetches the items of a BatchGetItem in waves, and stops at the answer's limit. Small items need one wave.
///
/// The items count in the process's budget as long as this object lives.
final class BatchFetch {
  /// DynamoDB's bound of an answer: what does not fit is left for another request.
  private static let answerBytesMax = 16 << 20

  private struct Wanted {
    let key: EncodedItem
    let table: String
    let isConsistent: Bool
    let usualBytes: Int
  }

  private let wanted: [Wanted]
  private let budget: ServedBodies
  private var next = 0
  private var underWay = 0
  private var bytes = 0
  private var countedBytes = 0
  /// An item was refused or did not fit, so no further wave follows.
  private var isOver = false

  init(_ request: BatchGetRequest, _ handles: [TableHandle], _ service: Service) {
    budget = service.bodies
    wanted = zip(request.tables, handles).flatMap { table, handle in
      let usualBytes = service.target.usualItemBytes(of: handle.id) ?? 0
      return table.keys.map {
        Wanted(key: $0, table: table.table, isConsistent: table.options.consistentRead, usualBytes: usualBytes)
      }
    }
  }

  deinit { budget.giveBack(countedBytes) }

  func start(_ exchange: Exchange, completion: @escaping ([BatchRun.Result]) -> Void) {
    let run = BatchRun(count: wanted.count, exchange) { completion($0.results) }
    run.review = review
    fetchWave(run)
  }

  private func fetchWave(_ run: BatchRun) {
    let first = next
    var expectedBytes = bytes
    while next < wanted.count, expectedBytes <= Self.answerBytesMax {
      expectedBytes += wanted[next].usualBytes
      next += 1
    }
    underWay = next - first
    for position in first..<next {
      let item = wanted[position]
      run.perform(position, on: item.table) { (handle) throws(APIError) in
        .get(try KeyChecks.rowKey(ofKey: item.key, handle), consistent: item.isConsistent)
      }
    }
  }

  private func review(_ result: BatchRun.Result, _ run: BatchRun) -> BatchRun.Result {
    var result = result
    if case .done(.item(let item?)) = result, !keeps(item) { result = .unprocessed(.overloaded) }
    if case .unprocessed = result { isOver = true }
    underWay -= 1
    guard underWay == 0 else { return result }
    if isOver { for position in next..<wanted.count { run.skip(position) } } else { fetchWave(run) }
    return result
  }

  private func keeps(_ item: EncodedItem) -> Bool {
    let total = bytes + item.bytes.count
    guard total <= Self.answerBytesMax else { return false }
    if total >= ServedBodies.countedBytesMin {
      guard budget.take(total - countedBytes) else { return false }
      countedBytes = total
    }
    bytes = total
    return true
  }
}
