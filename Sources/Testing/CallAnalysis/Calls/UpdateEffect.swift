internal import Bytes
internal import Expressions
internal import Items

/// What an update does when it is applied a second time.
struct UpdateEffect {
  var changed: [[UInt8]]
  /// The attributes that would change again.
  var accumulated: [[UInt8]] = []
  /// How they would, such as `ADD`; nil where none would.
  var form: String?
  /// Empty where they are unknown.
  var actions: [(path: DocumentPath, change: UpdateExpression.Change)] = []

  var accumulatedNames: [String] { Set(accumulated).map { String(decoding: $0, as: UTF8.self) }.sorted() }
}

/// Reads the binary form of an update, which `UpdateCoding.swift` specifies.
extension UpdateEffect {
  private enum Tag: UInt8 { case set, sum, difference, remove, add, delete, legacyAdd, legacyDelete }

  private enum OperandTag: UInt8 { case path, value, ifNotExists, listAppend }

  init(_ update: UpdateExpression) {
    self.init(changed: update.topLevelNames)
    var writer: ByteWriter = ByteWriter()
    update.encode(into: &writer)
    var reader: ByteReader = ByteReader(writer.bytes)
    let read: [(DocumentPath, UpdateExpression.Change)]? = try? reader.array { (reader) throws(MalformedBytes) in
      (try DocumentPath(from: &reader), try Self.change(&reader))
    }
    for (path, change) in read ?? [] {
      actions.append((path, change))
      guard let found: String = Self.accumulation(of: change, at: path) else { continue }
      accumulated.append(path.topLevelName)
      form = form ?? found
    }
  }

  private static func accumulation(of change: UpdateExpression.Change, at path: DocumentPath) -> String? {
    func reads(_ operand: UpdateExpression.Operand) -> Bool {
      switch operand {
      case .path(let other): other == path
      case .value: false
      case .ifNotExists(let other, let fallback): other == path || reads(fallback)
      case .listAppend(let left, let right): reads(left) || reads(right)
      }
    }
    switch change {
    case .set(.operand(.listAppend(let left, let right))): return reads(left) || reads(right) ? "list_append" : nil
    case .set(.sum(let left, let right)), .set(.difference(let left, let right)):
      return reads(left) || reads(right) ? "SET n = n + :x" : nil
    case .remove:
      if case .index? = path.components.last { return "REMOVE of a list element" }
      return nil
    case .add(.number(let number)): return number.isZero ? nil : "ADD"
    // A set takes or loses each member once.
    case .set(.operand), .add, .delete, .legacyAdd, .legacyDelete: return nil
    }
  }

  private static func change(_ reader: inout ByteReader) throws(MalformedBytes) -> UpdateExpression.Change {
    switch Tag(rawValue: try reader.u8()) {
    case .set: return .set(.operand(try operand(&reader)))
    case .sum: return .set(.sum(try operand(&reader), try operand(&reader)))
    case .difference: return .set(.difference(try operand(&reader), try operand(&reader)))
    case .remove: return .remove
    case .add, .legacyAdd: return .add(try AttributeValue(from: &reader))
    case .delete, .legacyDelete: return .delete(try AttributeValue(from: &reader))
    case nil: throw MalformedBytes("an update has an unknown action")
    }
  }

  private static func operand(_ reader: inout ByteReader) throws(MalformedBytes) -> UpdateExpression.Operand {
    switch OperandTag(rawValue: try reader.u8()) {
    case .path: return .path(try DocumentPath(from: &reader))
    case .value: return .value(try AttributeValue(from: &reader))
    case .ifNotExists: return .ifNotExists(try DocumentPath(from: &reader), try operand(&reader))
    case .listAppend: return .listAppend(try operand(&reader), try operand(&reader))
    case nil: throw MalformedBytes("an update has an unknown operand")
    }
  }
}
