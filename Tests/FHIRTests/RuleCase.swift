import Settings
import Testing

/// A line `GIVEN => EXPECTED` of a file in `cases`.
struct RuleCase {
  let given: String
  let expected: String

  static func all(in name: String) throws -> [RuleCase] {
    let text = try TextFile.read("\(#filePath.dropLast("RuleCase.swift".count))cases/\(name).txt")
    let lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }
    try #require(!lines.isEmpty)
    return try lines.map { line in
      let arrow = try #require(line.firstRange(of: " =>"))
      return RuleCase(given: String(line[..<arrow.lowerBound]), expected: String(line[arrow.upperBound...].dropFirst()))
    }
  }

  /// `given` with a line end for each `\n`.
  func text(lineEnd: String = "\n") -> String { given.replacing("\\n", with: lineEnd) }
}
