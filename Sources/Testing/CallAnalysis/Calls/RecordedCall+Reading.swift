internal import Bytes
internal import Items
internal import NIOHTTP1

extension RecordedCall {
  /// - Parameter tables: by name; those that could not be described are missing.
  init(_ seen: SeenCall, _ tables: [String: KnownTable], showsKeys: Bool) {
    func use(_ part: CallPart) -> ItemUse {
      ItemUse(part, seen.table(part.table), tables[part.table], showsKey: showsKeys)
    }
    self.init(
      operation: seen.operation, kind: seen.kind, fromSeconds: seen.fromSeconds, toSeconds: seen.toSeconds,
      ending: seen.ending, units: seen.units, uses: seen.parts.map(use))
    isOpaque =
      kind.usesItems && ending != .refused && (uses.isEmpty || seen.parts.contains { tables[$0.table] == nil })
    unprocessed = seen.unprocessed.map(use)
    if kind == .write {
      // A write can remove one row from each index and add another.
      let rows: Double = 2 * Double(seen.parts.map { tables[$0.table]?.globalIndexes.count ?? 0 }.max() ?? 0)
      globalIndexUnits = seen.globalIndexUnits ?? units * rows / (rows + 1)
    }
    (error, injected) = (seen.error, seen.injected)
    instance = seen.instance
    readIdentity(seen)
    likeness = CallLikeness(seen, tables)
    hasFailedCondition = seen.hasFailedCondition
    readPositions(seen)
    if kind == .write, ending == .done || ending == .unknown { readAccumulation(seen, tables) }
    if operation == "Scan" || operation == "ExecuteStatement", ending == .done, let part = seen.parts.first {
      queryInstead = tables[part.table].flatMap(part.queryInstead)
    }
  }

  private mutating func readIdentity(_ seen: SeenCall) {
    invocation = seen.headers.first(name: "amz-sdk-invocation-id")?.hashValue
    isMarkedAsRetry = seen.isMarkedAsRetry
    token = seen.request["ClientRequestToken"]?.text?.hashValue
    if seen.request["RequestItems"] == nil || isOpaque {
      request = digestOf(operation, uses.first?.table, seen.request.without(["ClientRequestToken"]).digest)
      return
    }
    request = digestOf(operation, Set(uses.map(\.item)))
    remainder = unprocessed.isEmpty ? nil : digestOf(operation, Set(unprocessed.map(\.item)))
    let agent: [Substring] = (seen.headers.first(name: "user-agent") ?? "").split(separator: " ")
    isOfBatchWriter = kind == .write && agent.contains("Resource")
  }

  private mutating func readPositions(_ seen: SeenCall) {
    let table: String? = uses.first?.table.name
    func place(_ json: JSONValue, _ names: [StaticString]) -> Int? {
      guard let found = names.compactMap({ json[$0] }).first, found != .null else { return nil }
      // As values, because a client may write a number in another form.
      return found.text.map { digestOf(table, $0) } ?? digestOf(table, found.attributeMap)
    }
    position = place(seen.request, ["ExclusiveStartKey", "NextToken", "ShardIterator"])
    if let shard = seen.request["ShardId"] { position = digestOf(seen.request["StreamArn"], shard) }
    // A page of PartiQL has both a token and a last key. The next call sends the token.
    nextPosition = place(seen.answer, ["NextToken", "LastEvaluatedKey", "NextShardIterator", "ShardIterator"])
    hasLimit = seen.request["Limit"]?.integer != nil
    isEmptyStreamRead = seen.answer["Records"]?.elements?.isEmpty == true
    startsAtLatest = seen.request["ShardIteratorType"]?.text == "LATEST"
    guard let used = uses.first?.table, let records = seen.answer["Records"]?.elements else { return }
    streamedItems = records.compactMap { $0["dynamodb"]?["Keys"]?.attributeMap }.map {
      ItemAccess.digest(ofKey: $0, in: used)
    }
  }

  private mutating func readAccumulation(_ seen: SeenCall, _ tables: [String: KnownTable]) {
    for (part, use) in zip(seen.parts, uses) {
      guard let effect = part.effect, let form = effect.form else { continue }
      // In a transaction, one false condition stops every write.
      let isAtomic: Bool = operation != "BatchExecuteStatement"
      let found: RepeatProtection =
        (isAtomic ? seen.parts : [part]).map { $0.protection(tables[$0.table]) }.max() ?? .missing
      if found < protection { (accumulation, protection) = ((form, use, effect.accumulatedNames), found) }
      if isAtomic || found == .missing { return }
    }
  }
}

extension ItemUse {
  fileprivate init(_ part: CallPart, _ table: UsedTable, _ facts: KnownTable?, showsKey: Bool) {
    self.init(table: table)
    guard let facts else { return }
    let whole: [AttributeValue]? = part.key(facts)
    item = whole.map { digestOf(table, $0) }
    guard let value = whole?.first ?? part.queriedPartition(facts), KeyType(of: value) != nil else { return }
    let isLocal: Bool = facts.isLocal(part.index)
    partition = digestOf(table, isLocal ? nil : part.index, value)
    hash = isLocal ? facts.hash(of: value) : nil
    guard showsKey else { return }
    var writer: JSONWriter = JSONWriter()
    writer.attributeValue(value)
    let text: String = JSONValue(body: writer.bytes).fields.first?.value.text ?? ""
    key = String(text.unicodeScalars.prefix(ApplicationLimits.keyCharactersMax)).printable
  }
}

/// Valid within this process.
func digestOf<each Part: Hashable>(_ parts: repeat each Part) -> Int {
  var hasher: Hasher = Hasher()
  repeat hasher.combine(each parts)
  return hasher.finalize()
}
