internal import Catalog
internal import Expressions
package import Items
internal import PartiQL

/// What conditions and the audit ask for. It is computed only then.
///
/// A request that does not fit its table has no keys here. The operation refuses it, because it calls the same functions.
extension RequestedAccess {
  /// The key of each item, or the partition key of each query. None for a scan.
  package var keys: [AttributeMap] {
    guard let source else { return [] }
    switch subject {
    case .resource: return []
    case .items(let keyed, _): return keyed.map(source.table.keyAttributes)
    case .pages: return keyCondition.map { [source.partitionKey($0.partition)] } ?? []
    case .statement(let statement) where statement.isSelect && operation == .executeStatement:
      guard case .keys(let reads, _)? = try? ReadPlan(statement, source.keys) else { return [] }
      return reads.map { source.partitionKey([$0.partition]) }
    case .statement(let statement):
      guard let plan = try? ItemPlan(statement, statement.source(in: source.table).keys, operation: "") else {
        return []
      }
      return [source.table.keyAttributes(of: EncodedItem(plan.keyed))]
    }
  }

  /// The attributes of the partition key of the index, or else of the table.
  package var partitionNames: [[UInt8]] { source?.partition.map { $0.name } ?? [] }

  /// The top-level attributes that the request names anywhere. A name may occur twice.
  package var attributeNames: [[UInt8]] {
    switch subject {
    case .resource: return []
    case .items(let keyed, let expressions): return keyed.flatMap { $0.names } + (expressions?.names ?? [])
    case .pages(let read):
      guard let source, let key = keyCondition else { return read.expressions.names }
      let sorts: Int = key.leading.count + (key.sort == nil ? 0 : 1)
      return partitionNames + source.sort.prefix(sorts).map { $0.name } + read.expressions.names
    case .statement(let statement): return statement.referencedTopLevelNames
    }
  }

  /// `Select`, as a read gives or implies it; nil for a write.
  package var selection: String? {
    let whole: String = index == nil ? "ALL_ATTRIBUTES" : "ALL_PROJECTED_ATTRIBUTES"
    switch subject {
    case .items(_, let expressions) where action.hasSuffix("GetItem"):
      return expressions?.projection == nil ? whole : "SPECIFIC_ATTRIBUTES"
    case .pages(let read):
      if read.countOnly { return "COUNT" }
      if read.expressions.projection != nil { return "SPECIFIC_ATTRIBUTES" }
      return read.wantsAll || source.map(read.fetchesItems) == true ? "ALL_ATTRIBUTES" : whole
    case .statement(let statement) where statement.isSelect || statement.isExists:
      return statement.columns.isAll || showsOldOnFailure ? whole : "SPECIFIC_ATTRIBUTES"
    case .resource, .items, .statement: return nil
    }
  }

  /// What a write returns if it succeeds, and if its condition fails.
  package var returnValues: [String] {
    guard let returns else { return [] }
    guard showsOldOnFailure else { return [returns] }
    return returns == "NONE" ? ["ALL_OLD"] : [returns, "ALL_OLD"]
  }

  package var returnedCapacity: String? {
    capacity.map { $0 == .total ? "TOTAL" : $0 == .indexes ? "INDEXES" : "NONE" }
  }

  private var source: ReadSource? { handle.flatMap { try? ReadSource($0, indexName: index) } }

  private var keyCondition: KeyCondition? {
    guard case .pages(let read) = subject, let source, let conditions = read.expressions.keyConditions else {
      return nil
    }
    return try? Query.bind(conditions, nil, source)
  }
}

extension TableHandle {
  /// Leaves out what is missing or has another type.
  package func keyAttributes(of item: EncodedItem) -> AttributeMap {
    var found: AttributeMap = AttributeMap()
    for part in key.attributes {
      if let value = item.attribute(part.name), KeyType(of: value) == part.type { found[part.name] = value }
    }
    return found
  }
}

extension ReadSource {
  fileprivate func partitionKey(_ values: [AttributeValue]) -> AttributeMap {
    var key: AttributeMap = AttributeMap()
    for (part, value) in zip(partition, values) { key[part.name] = value }
    return key
  }
}

extension ParsedExpressions {
  fileprivate var names: [[UInt8]] {
    let lists: [[[UInt8]]?] = [
      condition?.referencedTopLevelNames, filter?.referencedTopLevelNames, projection?.topLevelNames,
      update?.referencedTopLevelNames,
    ]
    return lists.flatMap { $0 ?? [] }
  }
}

extension EncodedItem {
  fileprivate var names: [[UInt8]] {
    guard let names = try? attributeNames() else { fatalError("An item of a request cannot be read.") }
    return names
  }
}
