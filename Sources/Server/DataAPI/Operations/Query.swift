internal import Catalog
internal import Coordinator
internal import Expressions
internal import Items
internal import Messages

enum Query {
  static func run(_ request: ItemRequest, _ exchange: Exchange) throws(APIError) {
    let table = try request.check(required: [])
    let read = try PageRead(request, cache: exchange.service.syntaxCache) { () throws(APIError) in
      guard request.keyConditionExpression == nil, request.legacy?.keyConditions == nil else { return }
      throw .validation(
        "Either the KeyConditions or KeyConditionExpression parameter must be specified in the request.")
    }
    guard let conditions = read.expressions.keyConditions else { fatalError("A query's keys were not checked.") }
    let filterName = request.legacy?.filter?.parameterName ?? "Filter Expression"
    exchange.performRead(on: table, read) { (source) throws(APIError) in
      let key = try bind(conditions, request.exclusiveStartKey, source)
      try checkSizes(key)
      try source.checkNotEmpty(start: request.exclusiveStartKey, exchange)
      var (lower, upper) = source.bounds(key)
      if let start = request.exclusiveStartKey {
        let start = try startKey(start, key, source, reverse: !request.scanIndexForward)
        if request.scanIndexForward {
          lower = max(lower, ReadSource.after(start))
        } else {
          upper = min(upper, start)
        }
      }
      try checkFilter(read.expressions.filter, filterName, source)
      try KeyChecks.checkNotEmpty(key.partition[0], source.index?.layout.partition[0] ?? source.table.key.partition)
      try checkProjected(read.expressions.filter, source)
      try read.checkSelection(source)
      try read.expressions.checkScalarKeys(source.table)
      // Nothing lies between; the range must not be inside out.
      return read.range(from: min(lower, upper), to: upper, of: source, reverse: !request.scanIndexForward)
    }
  }

  /// The service goes from key to key, and looks at the start key's value before the condition.
  static func bind(
    _ conditions: KeyConditions, _ start: EncodedItem?, _ source: ReadSource
  ) throws(APIError) -> KeyCondition {
    if let start {
      try source.checkCount(ofStart: start)
      try source.check(start, has: source.partition)
      if source.partition.count == 1, source.sort.count < 2 {
        try APIError.wrap { () throws(ExpressionError) in
          _ = try conditions.bind(partition: source.partition[0].bound, hasSort: !source.sort.isEmpty)
        }
      }
      try source.check(start, has: source.sort)
    }
    return try APIError.wrap { () throws(ExpressionError) in
      try conditions.bind(partition: source.partition.map(\.bound), sort: source.sort.map(\.bound))
    }
  }

  /// A filter is evaluated after the key condition has chosen, so that keys have no place in it.
  static func checkFilter(
    _ filter: Condition?, _ parameter: String, _ source: ReadSource
  ) throws(APIError) {
    guard let names = filter?.referencedTopLevelNames else { return }
    for key in source.partition + source.sort where names.contains(key.name) {
      throw .validation(
        "\(parameter) can only contain non-primary key attributes: Primary key attribute: \(key.text)")
    }
  }

  /// Of the two bounds of BETWEEN only the longer one counts.
  private static func checkSizes(_ key: KeyCondition) throws(APIError) {
    var sizes = KeySizes()
    for value in key.partition { sizes.add(partition: value.sizeBytes) }
    for value in key.leading { sizes.add(sort: value.sizeBytes) }
    sizes.add(sort: key.sort?.operands.lazy.map(\.sizeBytes).max() ?? 0)
    if let fault = sizes.fault { throw .invalid(fault) }
  }

  private static func checkProjected(_ filter: Condition?, _ source: ReadSource) throws(APIError) {
    guard let index = source.index, let filter else { return }
    let missing: [[UInt8]] = index.unprojected(filter.referencedTopLevelNames)
    guard missing.isEmpty else { throw .unprojectedFilter(missing, of: index) }
  }

  /// A query goes on from any key that its condition allows, unless nothing can follow there. The service looks at the sort
  /// key first, as if the partition were the right one.
  private static func startKey(
    _ given: EncodedItem, _ condition: KeyCondition, _ source: ReadSource, reverse: Bool
  ) throws(APIError) -> RowKey {
    let start = try source.row(atStart: given)
    guard source.index != nil || !source.sort.isEmpty else { throw .nothingFollows }
    let isInPartition = zip(source.partition, condition.partition).allSatisfy { given.attribute($0.name) == $1 }
    guard condition.sort != nil || !condition.leading.isEmpty else {
      if isInPartition { return start }
      throw .outsideQuery
    }
    let (lower, upper) = source.bounds(condition)
    let inside = try source.row(atStart: given, partition: condition.partition)
    guard lower <= inside, inside < upper else { throw .outsideRange }
    if ReadSource.ends(RangeRead(lower: lower, upper: upper, reverse: reverse), at: inside) {
      switch condition.sort {
      case .equal: if isInPartition { throw .nothingFollows }
      case .beginsWith: if isInPartition { throw .outsideQuery }
      default: throw .outsideRange
      }
    }
    if isInPartition { return start }
    throw .validation("The query can return at most one row and cannot be restarted")
  }
}

extension APIError {
  static func unprojectedFilter(_ missing: [[UInt8]], of index: IndexHandle) -> APIError {
    let names: String = missing.map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
    return .invalid("Secondary index \(index.name) does not project one or more filter attributes: [\(names)]")
  }

  fileprivate static let nothingFollows = APIError.validation("The provided exclusive start key is invalid")
  fileprivate static let outsideQuery = APIError.validation(
    "The provided starting key is outside query boundaries based on provided conditions")
  fileprivate static let outsideRange = APIError.validation(
    "The provided starting key does not match the range key predicate")
}

extension KeyAttribute {
  /// The same for the expressions, which know no catalog.
  var bound: QueryKey { QueryKey(name: name, type: type) }
}
