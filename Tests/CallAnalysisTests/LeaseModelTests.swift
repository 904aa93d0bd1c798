import Environment
import Testing

@testable import CallAnalysis

/// Three workers take a lease, write twice and release it. Each call is sent, takes effect and is answered at moments of
/// its own, and now and then a worker stalls. The model knows which writes really came too late.
private struct LeaseModel {
  enum Fence: CaseIterable { case none, token, check }
  private enum Step: Int { case take, firstWrite, secondWrite, release }

  private struct Worker {
    var step = Step.take
    var token = 0
    var sent: (request: LeaseScript.Request, seconds: Double, clock: Int)?
    var reply: LeaseScript.Reply?
    var wakeSeconds = 0.0
    /// Another worker has taken its lease, and has got the answer.
    var isReplaced = false
    var wasReplacedWhenSent = false
  }

  var script = LeaseScript()
  /// When the successful writes were sent that took effect without the lease.
  private(set) var late: Set<Double> = []
  /// Those that were sent after the takeover had been answered. An observer can be sure only of these.
  private(set) var surelyLate: Set<Double> = []
  private let fence: Fence
  private var workers = [1: Worker(), 2: Worker(), 3: Worker()]
  private var lease: (owner: Int, expires: Int)?
  private var tokens = (issued: 0, stored: 0)

  /// - Parameter hasSlowLease: calls on the lease can stall too. Nobody can then tell every order from outside.
  init(_ fence: Fence, seed: UInt64, hasSlowLease: Bool) {
    self.fence = fence
    var random = SeededRandom(seed: seed)
    script.compete()
    script.call(1, .delete(if: "holder = <host-1>"))
    for _ in 0..<300 {
      script.now += 0.02
      // Nothing happens until somebody wakes, or the lease expires.
      if workers.values.allSatisfy({ $0.wakeSeconds > script.now || $0.step == .take && $0.sent == nil }) {
        script.now += 2
      }
      let number = Int.random(in: 1...3, using: &random)
      guard var worker = workers[number], worker.wakeSeconds < script.now else { continue }
      advance(&worker, number)
      let mayStall = hasSlowLease || worker.sent == nil || [.firstWrite, .secondWrite].contains(worker.step)
      if mayStall, Int.random(in: 0..<30, using: &random) == 0 { worker.wakeSeconds = script.now + 13 }
      workers[number] = worker
    }
    for case (let number, var worker) in workers.sorted(by: { $0.key < $1.key }) where worker.reply != nil {
      advance(&worker, number)
    }
  }

  private mutating func advance(_ worker: inout Worker, _ number: Int) {
    guard let sent = worker.sent else {
      worker.sent = (request(worker, number), script.now, script.clock(of: number))
      worker.wasReplacedWhenSent = worker.isReplaced
      return
    }
    guard let reply = worker.reply else {
      worker.reply = apply(&worker, number, sent) ? .done : .refused
      return
    }
    script.call(number, sent.request, reply, from: sent.seconds)
    if worker.step == .take, reply == .done {
      for other in 1...3 where workers[other]?.token ?? 0 < worker.token { workers[other]?.isReplaced = true }
    }
    if worker.step != .take || reply == .done { worker.step = Step(rawValue: worker.step.rawValue + 1) ?? .take }
    worker.sent = nil
    worker.reply = nil
  }

  private func request(_ worker: Worker, _ number: Int) -> LeaseScript.Request {
    let item: [String: Any] = ["n": 1, "fence": worker.token]
    switch (worker.step, fence) {
    case (.take, _): return script.lease(number)
    case (.release, _): return .delete(if: "holder = <host-\(number)>")
    case (_, .none): return .put(item, in: "Orders")
    case (_, .token): return .put(item, in: "Orders", if: "fence <= <\(worker.token)>")
    case (_, .check): return .checked(.put(item, in: "Orders"), owner: "host-\(number)")
    }
  }

  private mutating func apply(
    _ worker: inout Worker, _ number: Int, _ sent: (request: LeaseScript.Request, seconds: Double, clock: Int)
  ) -> Bool {
    let isOwner = lease?.owner == number
    switch worker.step {
    case .take:
      guard lease.map({ $0.expires < sent.clock }) ?? true else { return false }
      lease = (number, sent.clock + 10)
      tokens.issued += 1
      worker.token = tokens.issued
      worker.isReplaced = false
      return true
    case .release:
      if isOwner { lease = nil }
      return isOwner
    case .firstWrite, .secondWrite:
      if fence == .check && !isOwner || fence == .token && worker.token < tokens.stored { return false }
      tokens.stored = worker.token
      if !isOwner { late.insert(sent.seconds) }
      if worker.wasReplacedWhenSent { surelyLate.insert(sent.seconds) }
      return true
    }
  }
}

struct LeaseModelTests {
  private static let seeds = UInt64(1)...40

  @Test(arguments: [false, true]) func onlyUnfencedWritesWithoutALeaseAreFound(hasSlowLease: Bool) {
    var lateWrites = 0
    for seed in Self.seeds {
      let model = LeaseModel(.none, seed: seed, hasSlowLease: hasSlowLease)
      let found = Set(LeaseJudge(model.script.history).writes.filter { $0.result == .stale }.map(\.seconds))
      #expect(found.isSubset(of: model.late), "seed \(seed)")
      #expect(hasSlowLease || found.isSuperset(of: model.surelyLate), "seed \(seed)")
      #expect(Set(model.script.kinds) == (found.isEmpty ? [] : [.formerHolderWrote]), "seed \(seed)")
      lateWrites += found.count
    }
    #expect(lateWrites >= Self.seeds.count / 4)
  }

  @Test(arguments: [LeaseModel.Fence.token, .check])
  fileprivate func aFencedProgramIsNeverBlamed(fence: LeaseModel.Fence) {
    var refusals = 0
    for seed in Self.seeds {
      let model = LeaseModel(fence, seed: seed, hasSlowLease: true)
      #expect(model.script.kinds.isEmpty, "seed \(seed)")
      refusals += LeaseJudge(model.script.history).writes.count { $0.result == .refused }
    }
    #expect(refusals >= Self.seeds.count / 4)
  }
}
