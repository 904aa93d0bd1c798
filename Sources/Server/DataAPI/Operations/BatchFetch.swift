internal import Coordinator
internal import Expressions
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
    let attributes: WantedAttributes?
    let usualBytes: Int
  }

  private let wanted: [Wanted]
  private let budget: ServedBodies
  private var next = 0
  private var underWay = 0
  /// Of the whole items, which the answer's limit counts.
  private var bytes = 0
  /// Of the attributes that were fetched, which the process's budget counts.
  private var heldBytes = 0
  private var countedBytes = 0
  /// An item was refused or did not fit, so no further wave follows.
  private var isOver = false

  init(_ request: BatchGetRequest, _ handles: [TableHandle], _ service: Service) {
    budget = service.bodies
    wanted = zip(request.tables, handles).flatMap { table, handle in
      let usualBytes = service.target.usualItemBytes(of: handle.id) ?? 0
      let attributes = table.expressions?.projection?.wanted(with: handle.ownKeys)
      return table.keys.map {
        Wanted(
          key: $0, table: table.table, isConsistent: table.options.consistentRead, attributes: attributes,
          usualBytes: usualBytes)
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
        .get(try KeyChecks.rowKey(ofKey: item.key, handle), consistent: item.isConsistent, wanted: item.attributes)
      }
    }
  }

  private func review(_ result: BatchRun.Result, _ run: BatchRun) -> BatchRun.Result {
    var result = result
    if case .done(let outcome) = result, let fetched = FetchedItem(outcome), !keeps(fetched) {
      result = .unprocessed(.overloaded)
    }
    if case .unprocessed = result { isOver = true }
    underWay -= 1
    guard underWay == 0 else { return result }
    if isOver { for position in next..<wanted.count { run.skip(position) } } else { fetchWave(run) }
    return result
  }

  private func keeps(_ fetched: FetchedItem) -> Bool {
    let total = bytes + fetched.sizeBytes
    let held = heldBytes + (fetched.item?.bytes.count ?? 0)
    guard total <= Self.answerBytesMax else { return false }
    if held >= ServedBodies.countedBytesMin {
      guard budget.take(held - countedBytes) else { return false }
      countedBytes = held
    }
    bytes = total
    heldBytes = held
    return true
  }
}
