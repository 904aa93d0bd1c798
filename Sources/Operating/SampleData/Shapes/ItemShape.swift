public import Items

/// The attributes that the items of a table have, and how their values are made. ``ItemMaker`` makes the items.
///
/// A settings file lists them under `attributes`; see ``settingKey``.
public struct ItemShape: Sendable, Equatable {
  /// In the order of the file. A pattern refers only to attributes before its own.
  var attributes: [AttributeShape]

  public var names: [String] { attributes.map(\.name) }

  /// The type of an attribute that can be a key of a table; nil where it cannot: it is of another type, or some items lack
  /// it.
  public func keyType(of name: String) -> KeyType? {
    guard let attribute = attributes.first(where: { $0.name == name }), !attribute.isOptional else { return nil }
    return switch attribute.value {
    case .string: .string
    case .number: .number
    case .binary: .binary
    case .flag, .map, .list, .stringSet, .numberSet: nil
    }
  }
}

/// One attribute: its name, its value, and how many of the items have it.
struct AttributeShape: Sendable, Equatable {
  var name: String
  var value: ValueShape
  /// Of a million items.
  var perMillion: UInt64 = 1_000_000

  var isOptional: Bool { perMillion < 1_000_000 }
}

/// How a value is made, by the data types of DynamoDB.
indirect enum ValueShape: Sendable, Equatable {
  case string(TextShape)
  /// The text is a number.
  case number(TextShape)
  case binary(length: ClosedRange<Int>)
  case flag
  case map([AttributeShape])
  case list(of: ValueShape, count: ClosedRange<Int>)
  /// Equal elements count once, so there may be fewer.
  case stringSet(TextShape, count: ClosedRange<Int>)
  case numberSet(TextShape, count: ClosedRange<Int>)

  /// The text of a string or a number; nil for other types, which no pattern can refer to.
  var text: TextShape? {
    switch self {
    case .string(let text), .number(let text): text
    default: nil
    }
  }

  /// The attributes that patterns within the value refer to.
  var references: [String] {
    switch self {
    case .string(let text), .number(let text), .stringSet(let text, _), .numberSet(let text, _): text.references
    case .binary, .flag: []
    case .map(let attributes): attributes.flatMap(\.value.references)
    case .list(let element, _): element.references
    }
  }
}

/// How the text of a string or a number is made.
enum TextShape: Sendable, Equatable {
  case pattern(ValuePattern)
  /// One of them, each as likely as the others.
  case choices([String])
  case time(TimeShape)
  /// Random letters and digits.
  case letters(length: ClosedRange<Int>)
  case amount(AmountRange)

  var references: [String] {
    guard case .pattern(let pattern) = self else { return [] }
    return pattern.references
  }
}
