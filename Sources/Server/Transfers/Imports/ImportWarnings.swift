internal import Bytes

/// What an import assumed about its files. It keeps the first warning of each kind, so that a common one hides no other.
struct ImportWarnings: Equatable {
  /// Records that are known to have lost their place to a later one.
  var replacedCount: UInt64 = 0
  private var total: UInt64 = 0
  private var first: [String] = []

  /// Notes of one kind differ only in their numbers.
  mutating func add(_ note: String, object: String) {
    total += 1
    let kind = note.filter { !$0.isNumber }
    guard !first.contains(where: { $0.filter { !$0.isNumber }.hasSuffix(kind) }) else { return }
    first.append("\(String(decoding: object.utf8.suffix(200), as: UTF8.self)): \(note)")
  }

  var isEmpty: Bool { total == 0 && replacedCount == 0 }

  var lines: [String] {
    var lines = first.map { "Warning: \($0)" }
    if total > first.count {
      lines.append("Other files have such warnings too. The coordinator's log lists all \(total).")
    }
    if replacedCount > 0 {
      lines.append("Warning: later records with the same key replaced at least \(replacedCount) of the imported items")
    }
    return lines
  }

  func encode(into writer: inout ByteWriter) {
    for number in [replacedCount, total, UInt64(first.count)] { writer.varint(number) }
    for text in first { writer.string(text) }
  }
}

extension ImportWarnings {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    (replacedCount, total) = try (reader.varint(), reader.varint())
    for _ in 0..<(try reader.count()) { first.append(try reader.string()) }
  }
}
