internal import Bytes
internal import Items

/// A table, or one of its global indexes.
struct SourceName: Hashable, Sendable, CustomStringConvertible {
  let table: String
  var index: String?

  var description: String { ((index.map { "the index \($0) of " } ?? "the table ") + table).printable }
}

/// A partition key that a workload made up, never a value from an answer.
struct PartitionName: Hashable, Sendable, CustomStringConvertible {
  let source: SourceName
  let key: String

  init(_ values: [AttributeValue], in source: SourceName) {
    self.source = source
    key = values.map(Self.text).joined(separator: ", ")
  }

  var description: String { "the key \(key.count > 80 ? key.prefix(80) + "…" : key) in \(source)" }

  var json: JSONValue { .members(["table": .text(source.table), "index": .text(source.index), "key": .text(key)]) }

  private static func text(_ value: AttributeValue) -> String {
    switch value {
    case .string(let bytes): String(decoding: bytes, as: UTF8.self).printable
    case .binary(let bytes): String(decoding: Base64.encode(bytes), as: UTF8.self)
    case .number(let number): number.description
    default: "?"
    }
  }
}
