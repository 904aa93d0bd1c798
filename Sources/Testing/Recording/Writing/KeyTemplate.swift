internal import Expressions
internal import Items
internal import TableKit

/// The template of a key's value. It has only characters of base 64 after its prefix, and only digits for a number.
struct KeyTemplate {
  private var template: String
  /// Of what it gives.
  private(set) var width: Int

  init(_ template: String, width: Int? = nil) { (self.template, self.width) = (template, width ?? template.count) }

  /// Keeps the keys of one group of items apart from all others. It has no `x`, which fills keys.
  static func tag(_ number: Int, _ type: KeyType) -> KeyTemplate {
    if type == .number { return KeyTemplate("\(1000 + number)") }
    return (number < 23 ? KeyTemplate("") : tag(number / 23 - 1, type))
      + KeyTemplate(String(10 + number % 23, radix: 36))
  }

  static func number(_ formula: String, _ digits: Int) -> KeyTemplate {
    KeyTemplate("{\(formula):\(digits)}", width: digits)
  }

  static func next(_ counter: String) -> KeyTemplate { KeyTemplate("{next:\(counter)}", width: 10) }

  static func digits(below count: Int) -> Int { "\(max(count - 1, 0))".count }

  /// - Parameter disguise: lets each value begin with the prefix that it has in `item`. Only for partition keys: queries
  ///   tell sort keys apart by their first letters.
  static func values(
    _ keys: [QueryKey], tag: Int, _ text: KeyTemplate, like item: AttributeMap, prefixesBy disguise: Disguise? = nil
  ) -> [AttributeName: KeyValue] {
    Dictionary(
      uniqueKeysWithValues: keys.map { key in
        let prefix = KeyTemplate(disguise?.prefix(ofKey: item[key.name]) ?? "")
        return (key.name, (prefix + .tag(tag, key.type) + text).value(key, like: item))
      })
  }

  static func + (left: KeyTemplate, right: KeyTemplate) -> KeyTemplate {
    KeyTemplate(left.template + right.template, width: left.width + right.width)
  }

  /// Filled up to ``AttributeValue/length``.
  func text(_ type: KeyType, length: Int) -> String {
    let missing = (type == .binary ? max((length + (length < 1000 ? 2 : 0)) / 3, (width + 3) / 4) * 4 : length) - width
    if type == .number { return template + "".filled(to: missing, with: "1") }
    return template + (missing > 12 ? "{filler:\(missing)}" : "".filled(to: missing, with: "x"))
  }

  func value(_ key: QueryKey, like item: AttributeMap) -> KeyValue {
    let length = item[key.name]?.length ?? 0
    let text = JSONValue.text(text(key.type, length: length))
    return key.type == .string
      ? KeyValue(json: text, bytes: max(width, length))
      : KeyValue(json: JSONValue(pairs: [("\(key.type.name)", text)]), bytes: nil)
  }
}

struct KeyValue {
  let json: JSONValue
  /// Of a text.
  let bytes: Int?
}

extension [AttributeName: KeyValue] {
  static func + (left: Self, right: Self) -> Self { left.merging(right) { $1 } }
}

/// Where the item of an access is.
struct Address {
  var keys: [AttributeName: KeyValue] = [:]
  /// The value that chooses its partition.
  var rank: (name: String, digits: Int)?

  var rankText: KeyTemplate { rank.map { .number($0.name, $0.digits) } ?? KeyTemplate("") }
}
