import DataAPI
import Items

extension JSONValue {
  static func of(_ text: String) -> JSONValue { .string(Array(text.utf8)) }

  static func of(number: some BinaryInteger) -> JSONValue { .number(Array("\(number)".utf8)) }

  static func of(timeMs: UInt64) -> JSONValue { .of("\(Timestamps.label(timeMs))Z") }

  static func of(_ members: KeyValuePairs<String, JSONValue>) -> JSONValue {
    .object(members.map { Member(name: Array($0.key.utf8), value: $0.value) })
  }

  static func of(texts: [String: String]) -> JSONValue {
    .object(texts.sorted { $0.key < $1.key }.map { Member(name: Array($0.key.utf8), value: .of($0.value)) })
  }

  var written: [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.value(self)
    return writer.bytes
  }
}
