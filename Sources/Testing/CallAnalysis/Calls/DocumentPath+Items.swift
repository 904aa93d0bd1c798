internal import Expressions
internal import Items

extension DocumentPath {
  var entersList: Bool { components.contains { $0.name == nil } }

  /// The smallest item that has the value at this path. Empty if the path enters a list.
  func item(with value: AttributeValue) -> AttributeMap {
    var inner: AttributeValue = value
    for component in components.dropFirst().reversed() {
      guard let name: [UInt8] = component.name else { return AttributeMap() }
      inner = .map(AttributeMap([AttributeMap.Element(name: name, value: inner)]))
    }
    return AttributeMap([AttributeMap.Element(name: topLevelName, value: inner)])
  }
}

extension DocumentPath.Component {
  /// Nil for an index.
  var name: [UInt8]? { if case .name(let name) = self { name } else { nil } }
}
