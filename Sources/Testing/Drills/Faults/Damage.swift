internal import Admin
internal import Settings

/// What is wrong with a cluster because of a drill, and what makes it right again. Pure.
struct Damage: Sendable, Equatable {
  private var down: Set<String> = []
  private var paused: Set<String> = []
  private var clocks: Set<String> = []
  private var disks: Set<String> = []
  private var rules: [ErrorRule] = []
  private var areLinksBroken = false
  /// Nodes that have come and gone, which no fault's end brings back.
  private(set) var lasting: [String] = []

  /// Before it is done: it may be broken off in the middle.
  mutating func begin(_ work: FaultWork) {
    switch work {
    case .kill(let names), .stop(let names):
      down.formUnion(names)
      paused.subtract(names)
    case .restart(let names), .corrupt(let names, _), .wipe(let names): down.formUnion(names)
    // A node that waits for its turn in a restart counts as down, and can be paused all the same.
    case .pause(let names): paused.formUnion(names)
    case .partition, .isolate, .delay, .loss: areLinksBroken = true
    case .clock(let names, let offsetMs): if offsetMs != 0 { clocks.formUnion(names) }
    case .fullDisk(let names), .slowDisk(let names, _): disks.formUnion(names)
    case .errors(let rule): rules.append(rule)
    case .start, .resume, .add, .drain, .replace, .heal, .wholeDisk, .detach, .promote, .scan, .endErrors, .rotate,
      .disaster:
      break
    }
  }

  /// When it is done.
  mutating func finish(_ work: FaultWork) {
    switch work {
    case .start(let names), .restart(let names), .corrupt(let names, _), .wipe(let names): down.subtract(names)
    case .resume(let names): paused.subtract(names)
    case .endErrors(let rule): if let place: Int = rules.firstIndex(of: rule) { rules.remove(at: place) }
    case .heal: areLinksBroken = false
    case .clock(let names, let offsetMs): if offsetMs == 0 { clocks.subtract(names) }
    case .wholeDisk(let names): disks.subtract(names)
    case .add(let names):
      lasting += names.map { "the node \($0) stays; gantry cluster drain \($0) takes it out" }
    case .drain(let names):
      forget(names)
      lasting += names.map { "the node \($0) is gone; gantry cluster add \($0) makes a new one" }
    case .rotate(let secret, _): lasting.append("the cluster keeps its new \(secret.rawValue)")
    case .detach(let names): lasting += names.map { "the standby \($0) no longer follows its primary" }
    case .promote(let names): lasting += names.map { "\($0) has taken its primary's place, and keeps it" }
    case .replace(let names):
      forget(names)
      lasting += names.map { "another node is in the place of \($0), and stays" }
    case .kill, .stop, .pause, .partition, .isolate, .delay, .loss, .fullDisk, .slowDisk, .scan, .errors, .disaster:
      break
    }
  }

  private mutating func forget(_ names: [String]) {
    down.subtract(names)
    paused.subtract(names)
    clocks.subtract(names)
    disks.subtract(names)
  }

  /// What ends all of it, in order: links first, so that what starts finds the others.
  var cure: [FaultWork] {
    var works: [FaultWork] = areLinksBroken ? [.heal] : []
    if !disks.isEmpty { works.append(.wholeDisk(disks.sorted())) }
    if !clocks.isEmpty { works.append(.clock(clocks.sorted(), offsetMs: 0)) }
    if !paused.isEmpty { works.append(.resume(paused.sorted())) }
    if !down.isEmpty { works.append(.start(down.sorted())) }
    return works + rules.map { FaultWork.endErrors($0) }
  }
}
