internal import Environment

/// What a self-test puts in the place of a drill's faults. Under neither may the drill have held: an outage is what it has to
/// see, and where nothing happens there is nothing that it could have shown.
public enum Control: String, Sendable, CaseIterable {
  /// All nodes stand still: connections stay open, and nobody is told an error.
  case outage = "a total outage"
  /// Each step is announced, and nothing is done.
  case nothing = "no fault at all"
}

extension Drill {
  private static let outageBegins = Span.seconds(3)
  private static let outageMin = Span.seconds(10)
  /// The load goes on for so long after the outage.
  private static let calm = Span.seconds(3)
  /// Where nothing happens nothing needs its time.
  private static let hurry: UInt64 = 4

  /// The drill with its own load and expectations, and with other faults.
  public func under(_ control: Control) -> Drill {
    var drill = self
    drill.title += ", with \(control.rawValue)"
    switch control {
    case .outage:
      // Longer than any silence that the drill allows.
      let allowed = Span(nanoseconds: answerWithin.nanoseconds + answerWithin.nanoseconds / 2)
      let length = max(Self.outageMin, allowed)
      drill.timeline = [
        DrillStep(line: 0, at: Self.outageBegins, fault: PauseProcess(names: ["nodes"]), duration: length)
      ]
      drill.load.duration = Span(nanoseconds: drill.lastChange.nanoseconds + Self.calm.nanoseconds)
    case .nothing:
      drill.isIdle = true
      for place in drill.timeline.indices {
        drill.timeline[place].at = Self.hurried(timeline[place].at)
        drill.timeline[place].duration = timeline[place].duration.map(Self.hurried)
      }
      drill.load.duration = Self.hurried(load.duration)
    }
    func scaled(_ count: Int) -> Int {
      Int(Double(count) * Double(drill.load.duration.nanoseconds) / Double(load.duration.nanoseconds))
    }
    (drill.load.operationsMin, drill.load.messages) = (scaled(load.operationsMin), scaled(load.messages))
    return drill
  }

  private static func hurried(_ span: Span) -> Span { Span(nanoseconds: span.nanoseconds / hurry) }
}
