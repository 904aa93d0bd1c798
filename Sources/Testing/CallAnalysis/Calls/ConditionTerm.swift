internal import Bytes
internal import Expressions
internal import Items

/// One of the terms that `AND` joins. It is read from the binary form of a condition, which `ConditionCoding.swift` specifies.
struct ConditionTerm {
  enum Form {
    case comparison(Comparator, DocumentPath, AttributeValue)
    case present, absent, other
  }

  /// The attributes that it reads.
  var names: [[UInt8]]
  var form: Form = .other
  /// Nil for legacy parameters.
  var condition: Condition?
  /// The one path that it reads, where that is known.
  var path: DocumentPath?
  /// Whether it is `NOT contains(path, :value)`.
  var isExclusion: Bool = false
  /// The conditions that `OR` joins, each as its terms.
  var alternatives: [[ConditionTerm]] = []

  private enum Tag: UInt8 {
    case all = 0
    case any = 1
    case not = 2
    case compare = 3
    case exists = 6
    case notExists = 7
    case contains = 10
  }

  static func all(of condition: Condition) -> [ConditionTerm] {
    var writer: ByteWriter = ByteWriter()
    condition.encode(into: &writer)
    var reader: ByteReader = ByteReader(writer.bytes)
    var term: ConditionTerm = ConditionTerm(names: condition.referencedTopLevelNames, condition: condition)
    switch try? Tag(rawValue: reader.u8()) {
    case .all: return conditions(&reader).flatMap(all)
    case .any: term.alternatives = conditions(&reader).map(all)
    case .not:
      guard (try? reader.u8()) == Tag.contains.rawValue, case .path(let path)? = try? operand(&reader),
        case .value? = try? operand(&reader)
      else { break }
      (term.path, term.isExclusion) = (path, true)
    case .compare:
      term.form = (try? comparison(&reader)) ?? .other
      if case .comparison(_, let path, _) = term.form { term.path = path }
    case .exists: (term.form, term.path) = (.present, try? DocumentPath(from: &reader))
    case .notExists: (term.form, term.path) = (.absent, try? DocumentPath(from: &reader))
    case .contains, nil: break
    }
    return [term]
  }

  private static func conditions(_ reader: inout ByteReader) -> [Condition] {
    (try? reader.array { (reader) throws(MalformedBytes) in try Condition(from: &reader) }) ?? []
  }

  private static func comparison(_ reader: inout ByteReader) throws -> Form {
    guard let comparator = Comparator(rawValue: try reader.u8()), let left = try operand(&reader) else { return .other }
    switch (left, try operand(&reader)) {
    case (.path(let path), .value(let value)?): return .comparison(comparator, path, value)
    case (.value(let value), .path(let path)?): return .comparison(comparator.mirrored, path, value)
    default: return .other
    }
  }

  private static func operand(_ reader: inout ByteReader) throws -> Condition.Operand? {
    switch try reader.u8() {
    case 0: .path(try DocumentPath(from: &reader))
    case 1: .value(try AttributeValue(from: &reader))
    default: nil
    }
  }

  /// The value that the key must be equal to.
  func value(of key: QueryKey) -> AttributeValue? {
    guard case .comparison(.equal, let path, let value) = form, path == DocumentPath(name: key.name) else { return nil }
    return KeyType(of: value) == key.type ? value : nil
  }

  /// Whether it is false for every item without the attribute.
  func requires(_ name: [UInt8]) -> Bool {
    switch form {
    case .comparison(.notEqual, _, _), .absent, .other: false
    case .comparison, .present: names == [name]
    }
  }

  /// False also where that is unknown.
  func isFalse(for item: AttributeMap) -> Bool {
    if let condition { return !condition.evaluate(item) }
    if case .comparison(.equal, let path, let value) = form { return path.value(in: item) != value }
    return isAbsence && item[names[0]] != nil
  }

  var isFloor: Bool {
    switch form {
    case .present, .comparison(.greater, _, _), .comparison(.greaterOrEqual, _, _): true
    case .comparison, .absent, .other: false
    }
  }

  var isAbsence: Bool { if case .absent = form { true } else { false } }
}
