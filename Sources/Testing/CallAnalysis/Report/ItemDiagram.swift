internal import Bytes
package import Items
internal import ReportKit

/// An item's history, with one lane for each actor and one for the item. Time runs downwards.
package struct ItemDiagram: Sendable, Equatable {
  package struct Step: Sendable, Equatable {
    package var actor: String
    package var call: String
    package var result: String
    /// What the call saw or made of the item, such as "v1 → v2: stock". It holds no values.
    package var version: String
    /// The step shows the mistake.
    package var isMarked: Bool
    /// It holds no values either.
    package var expression: String?
    /// The file and line that made the call.
    package var source: String?

    fileprivate var notes: [String] { [expression, source.map { "at \($0)" }].compactMap { $0?.printable } }

    package init(actor: String, call: String, result: String, version: String, isMarked: Bool = false) {
      (self.actor, self.call, self.result, self.version, self.isMarked) = (actor, call, result, version, isMarked)
    }
  }

  private struct Row: Equatable {
    var step: Step
    var omittedBefore: Int
  }

  private var rows: [Row] = []
  private var actors: [String] = []

  /// Keeps the steps that are nearest to the marked ones, or else the last steps.
  package init(_ steps: [Step]) {
    let marked = steps.indices.filter { steps[$0].isMarked }.prefix(ApplicationLimits.diagramStepsMax)
    let distances = steps.indices.map { place in marked.map { abs($0 - place) }.min() ?? steps.count - place }
    let kept = steps.indices.sorted { distances[$0] < distances[$1] }.prefix(ApplicationLimits.diagramStepsMax).sorted()
    for (place, previous) in zip(kept, [-1] + kept) {
      rows.append(Row(step: steps[place], omittedBefore: place - previous - 1))
      if !actors.contains(steps[place].actor) { actors.append(steps[place].actor) }
    }
  }

  private var header: [String] { [""] + actors + ["item"] }

  /// A line without a step stands for omitted ones.
  private var lines: [(cells: [String], step: Step?)] {
    var lines: [(cells: [String], step: Step?)] = []
    for row in rows {
      let step = row.step
      if row.omittedBefore > 0 { lines.append((["", "… \(row.omittedBefore) more"] + actors.map { _ in "" }, nil)) }
      let call = step.result.isEmpty ? step.call : "\(step.call): \(step.result)"
      let lanes = actors.map { $0 == step.actor ? call : "│" }
      lines.append(([step.isMarked ? ">" : ""] + lanes + [step.version], step))
    }
    return lines
  }

  /// Each line ends in a line break. Expressions follow the table, which they would make too wide.
  package var text: String {
    var table = TextTable(header.map(\.printable), words: Set(header.indices))
    for line in lines { table.add(line.cells.map(\.printable)) }
    var seen: Set<[String]> = [[]]
    let legend = rows.map(\.step).filter { seen.insert($0.notes).inserted }.map {
      "     \($0.call.printable): \($0.notes.joined(separator: " "))\n"
    }
    return table.text + (legend.isEmpty ? "" : "\n") + legend.joined()
  }

  package var html: String {
    func cells(_ texts: [String], _ tag: String, of step: Step? = nil) -> String {
      let lane = actors.firstIndex { $0 == step?.actor }
      let notes = (step?.notes ?? []).map { "<br><code class=\"run\">\(HTMLText.escaped($0))</code>" }.joined()
      return texts.enumerated().map { column, text in
        "<\(tag)>\(HTMLText.escaped(text.printable))\(column - 1 == lane ? notes : "")</\(tag)>"
      }.joined()
    }
    let body = lines.map {
      "<tr\($0.step?.isMarked == true ? " class=\"caution\"" : "")>\(cells($0.cells, "td", of: $0.step))</tr>\n"
    }.joined()
    return "<div class=\"wide\"><table>\n<thead><tr>\(cells(header, "th"))</tr></thead>\n"
      + "<tbody>\n\(body)</tbody></table></div>\n"
  }

  package var json: JSONValue {
    .array(
      rows.map { row in
        .members([
          "actor": .text(row.step.actor), "call": .text(row.step.call), "result": .text(row.step.result),
          "version": .text(row.step.version), "marked": .bool(row.step.isMarked),
          "omittedBefore": .integer(row.omittedBefore), "expression": .text(row.step.expression),
          "source": .text(row.step.source),
        ])
      })
  }
}
