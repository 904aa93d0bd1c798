internal import Items

extension ItemRequest {
  /// About as many JSON structures within each other as the service checks in its newer way.
  private static let newerLevelsMax: Int = 126

  /// The bound on nesting in `ExpressionAttributeValues`. UpdateItem reads deeper values, because
  /// ``checkNestingOfOperands()`` refuses them later and in other words.
  var operandLevelsMax: Int { members == .updateItem ? (Self.newerLevelsMax - 2) / 2 : ItemLimits.nestingLevelsMax }

  /// Some of the service's regions bound the values of UpdateItem like those of an item.
  func checkNestingOfOperands() throws(APIError) {
    for operand in attributeValues?.elements ?? [] where operand.value.nestingLevels > ItemLimits.nestingLevelsMax {
      throw APIError(ItemError.nestedTooDeeply)
    }
  }

  /// Only a request with a faulty value is read a second time for this.
  mutating func noteUnreadableValues(of body: UnsafeBufferPointer<UInt8>) throws(ItemError) {
    guard valueFault != nil || substitutionFault != nil || startKeyFault != nil || legacy?.fault != nil else { return }
    var reader = JSONReader(body)
    let lacksType = [valueFault, substitutionFault, startKeyFault, legacy?.fault].contains { $0?.keepsWording == true }
    hasUnreadableValue = if lacksType { true } else { try reader.isNested(beyond: Self.newerLevelsMax) }
    if hasUnreadableValue { (valueFault, substitutionFault) = (valueFault?.verbatim, substitutionFault?.verbatim) }
  }
}

extension LegacyParameters {
  fileprivate var fault: APIError? { expected?.fault ?? filter?.fault ?? keyConditions?.fault ?? updates?.fault }
}

extension JSONReader {
  /// Whether the next value has more than `levels` structures within each other. If so, the reader stops inside it.
  mutating func isNested(beyond levels: Int) throws(ItemError) -> Bool {
    let kind: JSONKind = try peek()
    guard kind == .object || kind == .array else {
      try skipValue()
      return false
    }
    guard levels > 0 else { return true }
    if kind == .object { try beginObject() } else { try beginArray() }
    while try kind == .object ? nextKey() != nil : nextElement() {
      if try isNested(beyond: levels - 1) { return true }
    }
    return false
  }
}
