internal import Expressions

/// The names that may follow `IS`.
enum TypeNames {
  static let supported: [String: ValueType] = [
    "null": .null, "bool": .bool, "boolean": .bool, "blob": .binary, "string": .string, "numeric": .number,
    "struct": .map, "tuple": .map, "list": .list,
  ]

  /// PartiQL has them, DynamoDB does not.
  private static let unsupported: Set<String> = [
    "smallint", "int", "int2", "int4", "int8", "integer", "bigint", "float", "real", "double", "dec", "decimal", "date",
    "time", "timestamp", "char", "character", "varchar", "symbol", "clob", "sexp", "bag",
  ]

  static func isKnown(_ name: String) -> Bool {
    name == "missing" || supported[name] != nil || unsupported.contains(name)
  }
}
