internal import CallAnalysis
internal import ReportKit

extension InstanceLanes {
  private static let columns = 80
  private static let (width, labelWidth, laneHeight, axisHeight) = (1_000.0, 90.0, 50.0, 24.0)

  private var caption: String {
    let leases = leaseTables.isEmpty ? "" : ", with the lease in \(leaseTables.joined(separator: ", "))"
    return "0 to \(Decimals.fixed(seconds, 1)) s\(leases)"
  }

  /// Only what some lane shows.
  private var legend: [Mark] {
    let states = State.allCases.filter { state in lanes.contains { $0.stretches.contains { $0.state == state } } }
    let results = LeaseJudge.WriteResult.allCases.filter { result in
      lanes.contains { $0.writes.contains { $0.result == result } }
    }
    return states.map(Mark.init) + results.map(Mark.init)
  }

  var text: String {
    var table = TextTable(["", "", ""], words: [0, 1, 2])
    for lane in lanes {
      let states = State.allCases.flatMap { state in lane.stretches.filter { $0.state == state } }
      func strip(_ stretches: [Stretch]) -> String {
        self.strip(stretches.map { (Mark($0.state), $0.fromSeconds, $0.toSeconds) })
      }
      let writes = LeaseJudge.WriteResult.allCases.flatMap { result in lane.writes.filter { $0.result == result } }
      table.add(["  instance \(lane.instance)", "state", strip(states.filter { $0.state != .holding })])
      if !leaseTables.isEmpty { table.add(["", "lease", strip(states.filter { $0.state == .holding })]) }
      table.add(["", "writes", self.strip(writes.map { (Mark($0.result), $0.seconds, $0.seconds) })])
    }
    let key = legend.map { "\($0.letter) \($0.meaning)" }.joined(separator: ", ")
    return "Instances: \(caption)\(table.text)\(ApplicationReport.wrapped(key, "  "))"
  }

  private func strip(_ marks: [(mark: Mark, from: Double, to: Double)]) -> String {
    func column(_ time: Double) -> Int { min(max(0, Int(time / seconds * Double(Self.columns))), Self.columns - 1) }
    var letters = [Character](repeating: " ", count: Self.columns)
    for (mark, from, to) in marks {
      for place in column(from)...column(max(from, to)) { letters[place] = mark.letter }
    }
    return String(letters)
  }

  var html: String {
    let bottom = Self.laneHeight * Double(lanes.count)
    let key = legend.map { "<span class=\"\($0.colour)\"><i></i>\($0.meaning)</span>" }.joined()
    let ticks = (0...5).map { step -> String in
      let time = seconds * Double(step) / 5
      return "<line class=\"grid\" x1=\"\(x(time))\" x2=\"\(x(time))\" y1=\"0\" y2=\"\(bottom)\"/>"
        + "<text class=\"tick x\" x=\"\(x(time))\" y=\"\(bottom + 16)\">\(Decimals.fixed(time, 1)) s</text>\n"
    }
    return """
      <figure><figcaption><h2>Instances</h2><p>\(HTMLText.escaped(caption)). \
      Each lane shows the state, the lease, and the writes to other items.</p><p class="legend">\(key)</p></figcaption>
      <div class="plot"><svg viewBox="0 0 \(Self.width) \(bottom + Self.axisHeight)" role="img" \
      aria-label="A lane for each instance">
      \(ticks.joined())\(lanes.map(shapes).joined())</svg></div></figure>

      """
  }

  private func x(_ time: Double) -> Double {
    (Self.labelWidth + min(max(0, time / seconds), 1) * (Self.width - Self.labelWidth - 20)).rounded()
  }

  private func shapes(of lane: Lane) -> String {
    let top = Self.laneHeight * Double(lane.instance - 1)
    func bar(_ mark: Mark, _ from: Double, _ to: Double, row: Double, widthMin: Double = 2) -> String {
      "<rect class=\"bar \(mark.colour)\" x=\"\(x(from))\" y=\"\(top + 4 + row * 13)\" "
        + "width=\"\(max(widthMin, x(to) - x(from)))\" height=\"11\">"
        + "<title>\(mark.meaning), at \(Decimals.fixed(from, 2)) s</title></rect>\n"
    }
    let states = lane.stretches.map {
      bar(Mark($0.state), $0.fromSeconds, $0.toSeconds, row: $0.state == .holding ? 1 : 0)
    }
    let writes = (lane.writes.filter { $0.result != .stale } + lane.writes.filter { $0.result == .stale }).map {
      bar(Mark($0.result), $0.seconds, $0.seconds, row: 2, widthMin: $0.result == .done ? 2 : 6)
    }
    return "<text class=\"tick y\" x=\"\(Self.labelWidth - 10)\" y=\"\(top + 22)\">instance \(lane.instance)</text>\n"
      + (states + writes).joined()
  }

  /// How a lane shows a state or a write.
  private struct Mark {
    let letter: Character
    /// A class of the page's style.
    let colour: String
    let meaning: String

    init(_ state: State) {
      (letter, colour, meaning) =
        switch state {
        case .running: ("-", "c8", "running")
        case .clockShifted: ("T", "c7", "clock shifted")
        case .cut: ("C", "c5", "cut off")
        case .paused: ("P", "c2", "paused")
        case .dead: ("X", "c3", "dead")
        case .holding: ("=", "c4", "holds the lease")
        }
    }

    init(_ result: LeaseJudge.WriteResult) {
      (letter, colour, meaning) =
        switch result {
        case .done: ("w", "c1", "write")
        case .failed: ("f", "c8", "failed write")
        case .refused: ("r", "c6", "write refused by its condition")
        case .stale: ("!", "c3", "write of a former holder")
        }
    }
  }
}
