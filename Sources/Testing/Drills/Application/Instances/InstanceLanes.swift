internal import CallAnalysis
internal import Items

/// What each instance did over the time of a drill. Pure.
struct InstanceLanes: Sendable {
  /// The raw values are in reports. A later one covers an earlier one where a lane has room for only one.
  enum State: String, CaseIterable {
    case running
    case clockShifted = "clock-shifted"
    case cut, paused, dead, holding
  }

  struct Stretch: Equatable {
    var state: State
    var fromSeconds: Double
    var toSeconds: Double
  }

  /// Writes with one result, close together in time.
  struct Writes: Equatable {
    var result: LeaseJudge.WriteResult
    var seconds: Double
    var count: Int
  }

  struct Lane {
    var instance: Int
    var stretches: [Stretch]
    var writes: [Writes]
  }

  /// The time is cut into so many parts, and a lane has at most one entry for each part and result.
  private static let partsMax = 400.0

  let lanes: [Lane]
  let seconds: Double
  let leaseTables: [String]

  init(_ instances: InstanceJudge, _ judge: LeaseJudge) {
    let evidence = instances.evidence
    let end = max(evidence.seconds, 0.001)
    let (holdings, writes) = (instances.history.holdings, judge.writes)
    lanes = (1...instances.plan.instances).map { instance in
      let held = holdings.filter { $0.instance == instance && $0.fromSeconds < end }.map {
        Stretch(state: .holding, fromSeconds: $0.fromSeconds, toSeconds: min($0.toSeconds, end))
      }
      let all = [Stretch(state: .running, fromSeconds: 0, toSeconds: end)] + Self.outages(of: instance, instances)
      let own = writes.filter { $0.instance == instance && $0.seconds < end }
      let groups = Dictionary(grouping: own) { [Int($0.seconds / end * Self.partsMax), $0.result.hashValue] }
      return Lane(
        instance: instance, stretches: all + Self.joined(held, within: end / Self.partsMax),
        writes: groups.values.map { Writes(result: $0[0].result, seconds: $0[0].seconds, count: $0.count) }
          .sorted { $0.seconds < $1.seconds })
    }
    seconds = end
    leaseTables = instances.history.tables
  }

  private static func outages(of instance: Int, _ instances: InstanceJudge) -> [Stretch] {
    let evidence = instances.evidence
    let struck = evidence.faults.compactMap { fault -> Stretch? in
      guard let action = fault.action as? InstanceFault, action.instance == instance else { return nil }
      let state: State =
        switch action.effect {
        case .pause: .paused
        case .cut: .cut
        case .clock: .clockShifted
        case .kill, .stop, .restart: .dead
        }
      return Stretch(
        state: state, fromSeconds: fault.band.fromSeconds, toSeconds: fault.band.toSeconds ?? evidence.seconds)
    }
    guard instances.plan.isService else { return struck }
    let runs = evidence.runs.filter { $0.instance == instance }
    let exits = zip(runs, runs.dropFirst().map(\.fromSeconds) + [evidence.seconds]).filter { $0.0.failure != nil }
    return struck + exits.map { Stretch(state: .dead, fromSeconds: $0.toSeconds, toSeconds: max($0.toSeconds, $1)) }
  }

  private static func joined(_ stretches: [Stretch], within gap: Double) -> [Stretch] {
    stretches.sorted { $0.fromSeconds < $1.fromSeconds }.reduce(into: []) { joined, next in
      guard let last = joined.last, next.fromSeconds <= last.toSeconds + gap else { return joined.append(next) }
      joined[joined.count - 1].toSeconds = max(last.toSeconds, next.toSeconds)
    }
  }

  func writeMembers(to writer: inout JSONWriter) {
    writer.array("leaseTables", leaseTables) { $0.string($1) }
    writer.array("instances", lanes) { writer, lane in
      writer.beginObject()
      writer.member("instance", lane.instance)
      writer.array("states", lane.stretches) { writer, stretch in
        writer.beginObject()
        writer.member("state", stretch.state.rawValue)
        writer.member("fromSeconds", stretch.fromSeconds)
        writer.member("toSeconds", stretch.toSeconds)
        writer.endObject()
      }
      writer.array("writes", lane.writes) { writer, writes in
        writer.beginObject()
        writer.member("result", writes.result.rawValue)
        writer.member("seconds", writes.seconds)
        writer.member("count", writes.count)
        writer.endObject()
      }
      writer.endObject()
    }
  }
}
