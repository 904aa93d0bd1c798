public import Expressions
internal import Items

/// How a `SELECT` finds its items.
public enum ReadPlan: Sendable {
  case scan(filter: Condition?)
  /// At least one read, in the order of the result. No item is in two of them.
  case keys([KeyRead], reverse: Bool)

  private static let tooManyReads = StatementError("Too many decomposed read operations for a given query.")
  private static let orderedScan = StatementError(
    "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.")

  /// - Throws: key values of a wrong type, branches that overlap, too many reads, and an order that keys cannot give.
  public init(_ statement: PartiQLStatement, _ keys: SourceKeys) throws(StatementError) {
    for term in statement.order where !keys.all.contains(where: { $0.name == term.name }) {
      throw StatementError("Attribute \(term.name.text) in ORDER BY clause must be part of the primary key")
    }
    if let condition = statement.condition, let reads = try Self.reads(condition, keys) {
      if reads[0].replacesScan, !statement.order.isEmpty { throw Self.orderedScan }
      self = try Self.ordered(reads, by: statement.order, keys)
    } else if statement.order.isEmpty {
      self = .scan(filter: statement.condition.map { Condition($0) })
    } else if statement.condition == nil {
      throw StatementError("Must have WHERE clause in the statement when using ORDER BY clause.")
    } else {
      throw Self.orderedScan
    }
  }

  private static func reads(_ condition: Condition.Node, _ keys: SourceKeys) throws(StatementError) -> [KeyRead]? {
    try keys.checkScalar(in: condition, ofRead: true)
    guard let branches = condition.branches(keys) else {
      guard partitions(of: condition, keys) == nil else { throw tooManyReads }
      return nil
    }
    var reads: [KeyRead] = []
    for branch in branches {
      guard let read = try KeyRead.ofBranch(branch, keys) else {
        return try readsOfPartitions(condition, keys, replacingScan: serviceScans(branches, keys))
      }
      reads.append(read)
    }
    try checkOverlap(reads)
    return reads
  }

  private static func checkOverlap(_ reads: [KeyRead]) throws(StatementError) {
    for (offset, read) in reads.enumerated() {
      for other in reads[..<offset] where other.partition == read.partition {
        guard read.precedes(other) || other.precedes(read) else {
          throw StatementError("Overlapping conditions with range keys are not supported in where clause")
        }
      }
    }
  }

  /// For branches that are not all key conditions. If the service does not scan, it finds a key in a filter.
  private static func serviceScans(_ branches: [[Condition.Node]], _ keys: SourceKeys) throws(StatementError) -> Bool {
    for branch in branches where (try? KeyRead.ofBranch(branch.filter { !$0.isAlwaysFilter }, keys)) == nil {
      return true
    }
    let filters = Condition.Node.all(branches.joined().filter(\.isAlwaysFilter))
    if let key = keys.all.first(where: filters.mentions) {
      throw StatementError(
        "Filter Expression can only contain non-primary key attributes: Primary key attribute: \(key.name.text)")
    }
    return false
  }

  /// Nil if the condition needs a scan.
  private static func partitions(of condition: Condition.Node, _ keys: SourceKeys) -> [AttributeValue]? {
    guard let values = condition.possibleValues(of: keys.partition)?.distinct else { return nil }
    return values.allSatisfy(keys.partition.fits) ? values : nil
  }

  /// For conditions such as `pk = 1 AND sk <> 2`: one read for each partition, with the whole condition as its filter.
  private static func readsOfPartitions(
    _ condition: Condition.Node, _ keys: SourceKeys, replacingScan: Bool
  ) throws(StatementError) -> [KeyRead]? {
    guard let partitions = partitions(of: condition, keys) else { return nil }
    guard partitions.count <= StatementLimits.readsMax else { throw tooManyReads }
    var ranges: [SortCondition] = []
    if let sort = keys.sort {
      ranges = condition.terms.compactMap { $0.range(of: sort) }.filter { $0.operands.allSatisfy(sort.fits) }
    }
    let filter: Condition = Condition(condition)
    return partitions.map { KeyRead(partition: $0, ranges: ranges, filter: filter, replacesScan: replacingScan) }
  }

  private static func ordered(
    _ reads: [KeyRead], by order: [PartiQLStatement.Ordering], _ keys: SourceKeys
  ) throws(StatementError) -> ReadPlan {
    let hasSeveral: Bool = reads.contains { $0.partition != reads[0].partition }
    if hasSeveral, let first = order.first, first.name != keys.partition.name {
      throw StatementError(
        order.contains { $0.name == keys.partition.name }
          ? "WHERE names several partitions; begin ORDER BY with the partition key"
          : "Must have hash key in ORDER BY clause when more than one hash key condition specified in WHERE clause.")
    }
    let descends: Bool = order.first?.descends ?? false
    // As in the service, sort keys descend if ORDER BY leaves them out.
    let reverse: Bool = order.first { $0.name == keys.sort?.name }?.descends ?? (keys.sort != nil && !order.isEmpty)
    let sorted: [KeyRead] = reads.sorted { one, other in
      let sign: Int = one.partition.order(to: other.partition) ?? 0
      if sign != 0 { return descends ? sign > 0 : sign < 0 }
      return reverse ? other.precedes(one) : one.precedes(other)
    }
    return .keys(sorted, reverse: reverse)
  }
}
