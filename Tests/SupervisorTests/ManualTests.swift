import Foundation
import Testing
import Topology

/// The manual's table of a topology's keys is made of what `--print-config` prints. `GANTRY_WRITE_MANUAL=1 swift test --filter
/// ManualTests` writes it.
@Suite struct ManualTests {
  private static let page = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().appending(path: "docs/reference/topologies.md")
  private static let (begin, end) = ("<!-- keys: begin -->\n", "<!-- keys: end -->\n")

  @Test func theManualListsEveryKeyOfATopology() throws {
    let text = try String(contentsOf: Self.page, encoding: .utf8)
    let begin = try #require(text.range(of: Self.begin))
    let end = try #require(text.range(of: Self.end))
    let tables = Self.tables(of: Topology.printConfig)
    if ProcessInfo.processInfo.environment["GANTRY_WRITE_MANUAL"] == "1" {
      let written = text.replacingCharacters(in: begin.upperBound..<end.lowerBound, with: tables)
      try written.write(to: Self.page, atomically: true, encoding: .utf8)
    } else {
      #expect(text[begin.upperBound..<end.lowerBound] == tables, "GANTRY_WRITE_MANUAL=1 writes the page anew.")
    }
  }

  /// A table for each part of the file. A key is printed as its meaning, what it takes, and a line with its default.
  private static func tables(of config: String) -> String {
    let lines = config.split(separator: "\n", omittingEmptySubsequences: false)
    var text = ""
    for (place, line) in lines.enumerated() where line.hasPrefix("# ") && place + 1 < lines.count {
      let isKey = line.hasSuffix(": (must be given)")
      if !isKey, lines[place + 1].isEmpty, place + 3 < lines.count, lines[place + 3].hasPrefix("# Takes ") {
        text += "\n### \(line.dropFirst(2))\n\n| key | takes | default | meaning |\n| --- | --- | --- | --- |\n"
      }
      guard lines[place + 1].hasPrefix("# Takes "), place + 2 < lines.count else { continue }
      let key = lines[place + 2].trimmingPrefix("# ")
      let name = key.prefix { $0 != ":" }
      let standard = key.dropFirst(name.count + 1).trimmingPrefix(" ")
      let shown = standard == "(must be given)" ? "required" : standard.isEmpty ? "" : "`\(standard)`"
      let takes = lines[place + 1].dropFirst("# Takes ".count).dropLast()
      text += "| `\(name)` | \(cell(takes)) | \(shown) | \(cell(line.dropFirst(2))) |\n"
    }
    return text + "\n"
  }

  private static func cell(_ text: Substring) -> String {
    String(text).replacing("|", with: "\\|").replacing("*", with: "\\*").replacing("<", with: "\\<")
  }
}
