internal import Coordinator
internal import Expressions
internal import Items
internal import Messages
internal import PartiQL

/// A `SELECT` as ranges of rows.
struct SelectPlan {
  /// The raw values are shown by `EXPLAIN`.
  enum Access: String { case get, query, scan }

  struct Step {
    let access: Access
    var range: RangeRead
    /// Nil for a scan.
    let read: KeyRead?

    var call: Call {
      switch access {
      case .get: .get(range.lower, consistent: range.consistent)
      case .query: .query(range)
      case .scan: .scan(range)
      }
    }
  }

  let source: ReadSource
  /// Makes ranges and counts units as for `Query` and `Scan`.
  private var pages: PageRead
  /// At least one, in the order of the result.
  private(set) var steps: [Step] = []

  init(_ statement: PartiQLStatement, _ table: TableHandle, consistent: Bool) throws(APIError) {
    let source: ReadSource = try statement.source(in: table)
    if source.index?.isLocal == false, consistent {
      throw .validation("Strongly consistent read is not supported on Global Secondary Indexes")
    }
    let names: [[UInt8]] = statement.columns.topLevelNames
    try source.checkProjects(names)
    self.source = source
    pages = try PageRead(ItemRequest(consistentRead: consistent)) { () throws(APIError) in }
    pages.wantsAll = source.index?.unprojected(names).isEmpty == false
    switch try APIError.ofStatement({ () throws(StatementError) in try ReadPlan(statement, source.keys) }) {
    case .scan(let filter): steps = [scan(filter)]
    case .keys(let reads, let reverse):
      try checkFilters(reads)
      for read in reads { steps.append(try step(read, reverse: reverse)) }
    }
  }

  var scans: Bool { steps[0].access == .scan }

  /// - Parameter isResumed: an earlier page has read the beginning of the step.
  func consumed(_ page: RangePage, isResumed: Bool) -> ConsumedCapacity {
    var counter: PageRead = pages
    if scans, !isResumed { counter.partsMin = Scan.partsOfNewTable }
    return counter.consumed(page, source)
  }

  private func scan(_ filter: Condition?) -> Step {
    let upper: RowKey = Scan.upperBound(Scan.Segment(0, of: 1), source.id)
    var range: RangeRead = pages.range(from: RowKey(table: source.id, hash: 0), to: upper, of: source)
    range.filter = filter
    return Step(access: .scan, range: range, read: nil)
  }

  private func step(_ read: KeyRead, reverse: Bool) throws(APIError) -> Step {
    try KeyChecks.checkSizes(read.partition, nil)
    for bound in read.ranges.flatMap(\.operands) { try KeyChecks.checkSizes(nil, bound) }
    var (lower, upper): (RowKey, RowKey) = source.bounds(KeyCondition(partition: read.partition))
    for condition in read.ranges {
      let bounds: (lower: RowKey, upper: RowKey) = source.bounds(
        KeyCondition(partition: read.partition, sort: condition))
      (lower, upper) = (max(lower, bounds.lower), min(upper, bounds.upper))
    }
    var range: RangeRead = pages.range(from: min(lower, upper), to: upper, of: source, reverse: reverse)
    range.filter = read.filter
    let isOneItem: Bool = source.index == nil && ReadSource.after(lower) == upper
    return Step(access: isOneItem ? .get : .query, range: range, read: read)
  }

  /// The service accepts attributes that the index lacks if one of the reads does without them.
  private func checkFilters(_ reads: [KeyRead]) throws(APIError) {
    guard let index = source.index, !reads[0].replacesScan else { return }
    let missing: [[[UInt8]]] = reads.map { index.unprojected($0.filter?.referencedTopLevelNames ?? []) }
    guard !missing.contains(where: \.isEmpty) else { return }
    throw .unprojectedFilter(missing[missing.count - 1], of: index)
  }
}
