/// A write that waits at the endpoint, together with all later calls of its instance.
package struct CaughtWrite: Sendable {
  package let instance: Int
  /// For people: `PutItem on Orders`.
  package let text: String
  let item: Int
}

/// What becomes of the calls of an instance.
package enum InstancePassage: Sendable {
  case open
  /// They wait. When the passage opens, those go on whose client still waits.
  case held
  /// Their connections break, and the cluster never sees them.
  case rejected
}

/// What the endpoint has seen of one instance.
package struct InstanceActivity: Sendable {
  /// Reads and writes that have arrived, whatever became of them.
  package var calls = 0
  package var waitingCalls = 0
  /// How far the last signature's time was ahead of this machine's clock, in whole seconds.
  package var clockOffsetSeconds: Int?
}

/// Holds or rejects the calls of single instances. Confined to the proxy's loop.
final class InstanceGates {
  private struct Gate {
    var passage = InstancePassage.open
    var activity = InstanceActivity()
    var waiting: [(ticket: UpstreamTicket, proceed: (InstancePassage) -> Void)] = []
  }

  /// Holds the first write that it accepts. Then it is gone.
  var trap: ((InstanceAccess) -> Bool)?
  var caught: CaughtWrite?
  private var gates: [Int: Gate] = [:]

  func activity(of instance: Int) -> InstanceActivity {
    var activity = gates[instance]?.activity ?? InstanceActivity()
    activity.waitingCalls = gates[instance]?.waiting.count ?? 0
    return activity
  }

  /// - Parameters:
  ///   - writes: read only while a trap is set.
  ///   - proceed: called only if the result is `held`, when the passage changes.
  func admit(
    _ call: SeenCall, _ ticket: UpstreamTicket, nowSeconds: Int, writes: () -> [InstanceAccess],
    _ proceed: @escaping (InstancePassage) -> Void
  ) -> InstancePassage {
    var gate = gates[call.instance] ?? Gate()
    if call.kind != .control { gate.activity.calls += 1 }
    gate.activity.clockOffsetSeconds = call.signedSeconds.map { $0 - nowSeconds }
    if gate.passage == .open, call.kind == .write, let trap, let write = writes().first(where: trap) {
      caught = CaughtWrite(instance: call.instance, text: "\(write.operation) on \(write.table)", item: write.item)
      self.trap = nil
      gate.passage = .held
    }
    if gate.passage == .held { gate.waiting = gate.waiting.filter { !$0.ticket.isCancelled } + [(ticket, proceed)] }
    gates[call.instance] = gate
    return gate.passage
  }

  func set(_ passage: InstancePassage, of instance: Int) {
    gates[instance, default: Gate()].passage = passage
    guard passage != .held, let waiting = gates[instance]?.waiting else { return }
    gates[instance]?.waiting = []
    for call in waiting where !call.ticket.isCancelled { call.proceed(passage) }
  }

  /// For an instance that has died. Its calls never arrive anywhere.
  func dropCalls(of instance: Int) { gates[instance]?.waiting = [] }
}
