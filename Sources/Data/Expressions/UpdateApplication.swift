public import Items

extension UpdateExpression {
  /// The item after the update. All right-hand sides and all list indexes mean the item before it.
  ///
  /// A SET beyond a list's end appends, in order of index; a REMOVE or DELETE of what is not there does nothing; a
  /// DELETE that takes a set's last element removes it.
  ///
  /// - Parameters:
  ///   - item: the old item; for a new one its key, or nothing.
  ///   - exists: false for a new item. REMOVE then ignores paths that lead nowhere, as DynamoDB does.
  /// - Throws: operands that are missing or of the wrong type, a path whose parent is missing or of the wrong type, a
  ///   number outside the range, copies that no item has room for. The caller checks the exact size, nesting and keys
  ///   of the result.
  public func apply(to item: AttributeMap, exists: Bool = true) throws(UpdateError) -> AttributeMap {
    try checkCopies(of: item)
    var outcomes: [Outcome] = []
    outcomes.reserveCapacity(actions.count)
    for action in actions { outcomes.append(try action.change.outcome(at: action.path, of: item)) }
    var result = item
    try Application(actions: actions, outcomes: outcomes, exists: exists)
      .change(&result, actions.indices, depth: 0)
    return result
  }

  /// `SET a = big, b = big, …` would take gigabytes and seconds before the size of its result is known.
  private func checkCopies(of item: AttributeMap) throws(UpdateError) {
    var bytesLeft: Int = ExpressionLimits.copiedBytesMax
    for action in actions {
      switch action.change {
      case .set(.operand(let operand)): try operand.chargeCopies(of: item, to: &bytesLeft)
      case .set(.sum(let left, let right)), .set(.difference(let left, let right)):
        try left.chargeCopies(of: item, to: &bytesLeft)
        try right.chargeCopies(of: item, to: &bytesLeft)
      case .add(let value), .legacyAdd(let value): bytesLeft -= value.sizeBytes
      case .remove, .delete, .legacyDelete: break
      }
      guard bytesLeft >= 0 else { throw .tooLarge }
    }
  }
}

extension UpdateExpression.Operand {
  fileprivate func chargeCopies(of item: AttributeMap, to bytesLeft: inout Int) throws(UpdateError) {
    switch self {
    case .value(let value): bytesLeft -= value.sizeBytes
    case .path(let path): bytesLeft -= path.value(in: item)?.sizeBytes ?? 0
    case .ifNotExists(let path, let other):
      guard let value = path.value(in: item) else { return try other.chargeCopies(of: item, to: &bytesLeft) }
      bytesLeft -= value.sizeBytes
    case .listAppend(let head, let tail):
      try head.chargeCopies(of: item, to: &bytesLeft)
      try tail.chargeCopies(of: item, to: &bytesLeft)
    }
    guard bytesLeft >= 0 else { throw .tooLarge }
  }
}

/// One update under way. The paths are ascending and independent, so those below one value are neighbours and all of
/// them name attributes or all of them count elements.
private struct Application {
  let actions: [UpdateExpression.Action]
  let outcomes: [Outcome]
  let exists: Bool

  func change(_ map: inout AttributeMap, _ range: Range<Int>, depth: Int) throws(UpdateError) {
    var rest = range
    while let group = takeGroup(from: &rest, depth) {
      let path = actions[group.lowerBound].path
      guard case .name(let name) = path.components[depth] else { throw .invalidPath }
      if path.components.count == depth + 1 {
        switch outcomes[group.lowerBound] {
        case .assign(let value): map[name] = value
        case .remove: map[name] = nil
        case .keep: break
        }
      } else {
        let found: Void? = try map.modify(name) { (value) throws(UpdateError) in
          try change(&value, group, depth: depth + 1)
        }
        if found == nil, !mayLeadNowhere(group) { throw .invalidPath }
      }
    }
  }

  private func change(_ value: inout AttributeValue, _ range: Range<Int>, depth: Int) throws(UpdateError) {
    switch value {
    case .map(var map):
      value = .null
      try change(&map, range, depth: depth)
      value = .map(map)
    case .list(var list):
      value = .null
      try change(&list, range, depth: depth)
      value = .list(list)
    default: throw .invalidPath
    }
  }

  private func change(_ list: inout [AttributeValue], _ range: Range<Int>, depth: Int) throws(UpdateError) {
    var removed: [Int] = []
    var appended: [AttributeValue] = []
    var rest = range
    while let group = takeGroup(from: &rest, depth) {
      let path = actions[group.lowerBound].path
      guard case .index(let index) = path.components[depth] else { throw .invalidPath }
      let isPresent = index < list.count
      if path.components.count > depth + 1 {
        guard isPresent else { throw .invalidPath }
        try change(&list[index], group, depth: depth + 1)
        continue
      }
      switch outcomes[group.lowerBound] {
      case .assign(let value):
        if isPresent { list[index] = value } else { appended.append(value) }
      case .remove:
        if isPresent { removed.append(index) }
      case .keep: break
      }
    }
    Self.remove(removed, from: &list)
    list += appended
  }

  /// Moves each remaining element once, however many are removed.
  ///
  /// - Parameter indexes: ascending.
  private static func remove(_ indexes: [Int], from list: inout [AttributeValue]) {
    guard let first = indexes.first else { return }
    var passed: Int = 0
    for index in first..<list.count {
      if passed < indexes.count, indexes[passed] == index { passed += 1 } else { list.swapAt(index - passed, index) }
    }
    list.removeLast(indexes.count)
  }

  /// Takes the first actions from `rest`: those that have the same component at `depth`.
  private func takeGroup(from rest: inout Range<Int>, _ depth: Int) -> Range<Int>? {
    guard let start = rest.first else { return nil }
    let component = actions[start].path.components[depth]
    let end = rest.dropFirst().first { actions[$0].path.components[depth] != component } ?? rest.upperBound
    rest = end..<rest.upperBound
    return start..<end
  }

  private func mayLeadNowhere(_ range: Range<Int>) -> Bool { !exists && outcomes[range].allSatisfy { $0 == .remove } }
}
