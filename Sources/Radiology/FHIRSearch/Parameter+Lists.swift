package import PostgreSQL

extension Parameter {
  /// For `$1::bigint[]`.
  package static func list(_ numbers: [Int]) -> Self { .text("{\(numbers.map(String.init).joined(separator: ","))}") }

  package static func texts(_ texts: [String?]) -> Self {
    .array(texts.reduce(into: ArrayColumn(.text)) { $0.append($1.map { Array($0.utf8) }) })
  }
}
