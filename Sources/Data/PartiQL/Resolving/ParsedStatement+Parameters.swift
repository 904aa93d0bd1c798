internal import Items

/// DynamoDB takes `?` only for a whole operand, or for a whole attribute of a new item.
extension ParsedStatement {
  func checkPlacesOfParameters() throws(StatementError) {
    var parts = ([condition] + changes.map { $0.value }).compactMap { $0 }
    if case .insert(let item, _) = verb {
      if item.isParameter { throw item.notAnItem }
      parts = item.children
    }
    for part in parts {
      if let refusal = part.nestedParameter(at: "root") { throw refusal }
    }
  }
}

extension Syntax {
  fileprivate func nestedParameter(at place: String) -> StatementError? {
    // The list after IN holds operands.
    let parts = kind == .operation("in") ? [children[0]] + children[1].children : children
    for (offset, part) in parts.enumerated() where part.isParameter || !part.children.isEmpty {
      if kind == .bag { return part.notInSet }
      let inner = self.place(ofChild: offset, below: place)
      if part.isParameter, let inner { return part.notAValue(at: inner) }
      if let refusal = part.nestedParameter(at: inner ?? place) { return refusal }
    }
    return nil
  }

  /// Nil unless the child is an element of a list or a value of a map.
  private func place(ofChild offset: Int, below place: String) -> String? {
    if kind == .list { return "\(place)[\(offset)]" }
    guard kind == .tuple, offset % 2 == 1, case .value(.string(let name)) = children[offset - 1].kind else {
      return nil
    }
    return "\(place).\(name.shortText)"
  }
}
