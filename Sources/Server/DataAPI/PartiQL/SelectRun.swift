internal import Coordinator
internal import Expressions
internal import Items
internal import Messages
internal import PartiQL

/// Reads one page of a `SELECT`: step after step, until `Limit` items or 1 MB have been examined.
final class SelectRun {
  private struct Progress {
    let plan: SelectPlan
    var place: PageToken
    var itemsLeft: Int
    var consumed: ConsumedCapacity
    var bytesLeft: Int = Int(RangeRead.pageBytesDefault)
    var items: [EncodedItem] = []
    /// The row at which the latest read stopped. Unlike `place.last`, it never comes from a client's token.
    var lastExamined: RowKey?

    var isAtEnd: Bool { place.step == plan.steps.count }
    var isFull: Bool { place.last != nil || itemsLeft <= 0 || bytesLeft <= 0 }

    /// What is left of the current step.
    var rest: SelectPlan.Step {
      var step: SelectPlan.Step = plan.steps[place.step]
      step.range.limit = UInt32(exactly: itemsLeft)
      step.range.pageBytesMax = UInt32(bytesLeft)
      guard let last = place.last else { return step }
      if step.range.reverse { step.range.upper = last } else { step.range.lower = ReadSource.after(last) }
      return step
    }

    mutating func add(_ page: RangePage) {
      let isResumed: Bool = place.last != nil
      let step: SelectPlan.Step = rest
      lastExamined = step.access == .get && page.scannedCount > 0 ? step.range.lower : page.last
      if let last = page.last, !ReadSource.ends(step.range, at: last) {
        place.last = last
      } else {
        place = PageToken(step: place.step + 1)
      }
      // The empty rest of a step is free, unless the page has nothing else.
      if !isResumed || page.scannedCount > 0 || isAtEnd { consumed.add(plan.consumed(page, isResumed: isResumed)) }
      items += page.items
      itemsLeft -= Int(page.scannedCount)
      bytesLeft -= Int(page.scannedBytes) + Int(page.fetchedSteps) * 4_096
    }
  }

  private let statement: PartiQLStatement
  private let request: ExecuteStatement
  private let exchange: Exchange
  private var progress: Progress?

  init(_ statement: PartiQLStatement, _ request: ExecuteStatement, _ exchange: Exchange) {
    self.statement = statement
    self.request = request
    self.exchange = exchange
  }

  func start() { exchange.whenKnown(index: statement.index, of: statement.table, readNext) }

  private func readNext() {
    exchange.perform(
      on: statement.table, build: call, done: { [self] outcome, _ in take(outcome) }, failed: exchange.fail)
  }

  /// Starts the page anew if the name stands for another table or index by now.
  private func call(_ table: TableHandle) throws(APIError) -> Call {
    if let progress, try progress.plan.source.id == statement.source(in: table).id { return progress.rest.call }
    let plan = try SelectPlan(statement, table, consistent: request.input.consistentRead)
    var place: PageToken = PageToken()
    if let text = request.nextToken { place = try PageToken.parse(text, request.input, plan) }
    let first: Progress = Progress(
      plan: plan, place: place, itemsLeft: request.limit ?? .max,
      consumed: ConsumedCapacity(table: table.name, units: 0))
    progress = first
    return first.rest.call
  }

  private func take(_ outcome: CallOutcome) {
    guard var current = progress.take() else { fatalError("A read ended before it was planned.") }
    switch outcome {
    case .page(let page): current.add(page)
    case .item(let item): current.add(Self.page(of: item, current.rest.range.filter))
    default: fatalError("A read ended with the outcome of another call.")
    }
    if current.isAtEnd || current.isFull { return answer(current) }
    progress = current
    readNext()
  }

  private static func page(of item: EncodedItem?, _ filter: Condition?) -> RangePage {
    guard let item else { return RangePage() }
    guard let passes = try? filter?.evaluate(item) ?? true else {
      fatalError("A replica answered with an item that cannot be read.")
    }
    return RangePage(items: passes ? [item] : [], scannedCount: 1, scannedBytes: UInt64(item.sizeBytes))
  }

  private func answer(_ page: Progress) {
    exchange.noteReturned(page.items, last: page.isAtEnd ? nil : page.lastExamined, of: page.plan.source)
    var writer: JSONWriter = JSONWriter(capacity: 1_024)
    writer.beginObject()
    page.consumed.writeMember(request.capacity, to: &writer)
    if !page.isAtEnd {
      writer.key("NextToken")
      writer.string(page.place.text(request.input, page.plan))
    }
    if !page.isAtEnd, let last = page.lastExamined {
      writer.key("LastEvaluatedKey")
      writer.item(page.plan.source.attributes(of: last))
    }
    writer.key("Items")
    let columns: Columns = statement.columns
    exchange.service.longAnswers.finish(
      writer, withListOf: page.items, element: { $1.row(page.items[$0], columns) }, done: exchange.succeed)
  }
}
