package import Items

/// An attribute of the department's items, whatever its type.
package protocol NamedAttribute: Sendable {
  /// As it is stored.
  var name: String { get }
}

/// An attribute whose values have this type.
package struct Attribute<Value: AttributeContent>: NamedAttribute {
  package let name: String

  init(_ name: String) { self.name = name }
}

package typealias TextAttribute = Attribute<String?>

/// What an attribute can hold. Any application may write the table, so a value of another type reads as an absent one.
package protocol AttributeContent {
  init(stored: AttributeValue?)
  /// Nil removes the attribute.
  var stored: AttributeValue? { get }
}

/// A value whose attribute may be absent.
package protocol SingleContent {
  init?(value: AttributeValue)
  var value: AttributeValue { get }
}

extension Optional: AttributeContent where Wrapped: SingleContent {
  package init(stored: AttributeValue?) { self = stored.flatMap(Wrapped.init(value:)) }

  package var stored: AttributeValue? { self?.value }
}

extension String: SingleContent {
  package init?(value: AttributeValue) {
    guard case .string(let bytes) = value else { return nil }
    self.init(decoding: bytes, as: UTF8.self)
  }

  package var value: AttributeValue { .text(self) }
}

extension Number: SingleContent {
  package init?(value: AttributeValue) {
    guard case .number(let number) = value else { return nil }
    self = number
  }

  package var value: AttributeValue { .number(self) }
}

/// A word of a fixed list, such as a status.
extension SingleContent where Self: RawRepresentable<String> {
  package init?(value: AttributeValue) {
    guard let text = String(value: value) else { return nil }
    self.init(rawValue: text)
  }

  package var value: AttributeValue { .text(rawValue) }
}

/// An absent count is 0.
extension Int: AttributeContent {
  package init(stored: AttributeValue?) { self = stored.flatMap(Number.init(value:))?.integer ?? 0 }

  package var stored: AttributeValue? { .number(Number(self)) }
}

/// A flag is the text `true`, or absent.
extension Bool: AttributeContent {
  package init(stored: AttributeValue?) { self = stored.flatMap(String.init(value:)) != nil }

  package var stored: AttributeValue? { self ? .text("true") : nil }
}

/// An empty list is absent.
extension Array: AttributeContent where Element: SingleContent {
  package init(stored: AttributeValue?) {
    self = if case .list(let values)? = stored { values.compactMap(Element.init(value:)) } else { [] }
  }

  package var stored: AttributeValue? { isEmpty ? nil : .list(map(\.value)) }
}
