/// The calls on one item, read as if the item were a lease. ``isLease`` says whether they prove that it is one.
struct LeaseItem {
  private enum Role { case take, renewal, release, removal, waiting }

  private(set) var terms: [LeaseTerm] = []
  private var current: Int?
  /// The latest term of each run that has not given the lease up.
  private var claims: [InstanceRun: Int] = [:]
  private var unsureClaims: [InstanceRun: Int] = [:]
  /// The last call of each run that was turned away in the current term, and the condition of its last refused write.
  private var waiters: [InstanceRun: (wasRead: Bool, condition: [String: ValueTrace]?)] = [:]
  private var hasWaiter = false
  private let hasTestedExpiry: Bool

  /// - Parameters:
  ///   - accesses: by their beginnings.
  ///   - isNamed: the user says that the item is a lease, so any write takes it.
  init(_ accesses: [InstanceAccess], isNamed: Bool = false) {
    let tested = accesses.reduce(into: Set<String>()) { $0.formUnion($1.access.tested) }
    hasTestedExpiry = accesses.contains { tested.contains(where: $0.setsExpiry) }
    // A call takes effect at an unknown moment between its beginning and its answer. With takes as late as possible and
    // all else as early as possible, the terms of a correct lease never overlap.
    func moment(_ step: (access: InstanceAccess, role: Role)) -> Double {
      let mayTake = step.role == .take || step.role == .renewal && step.access.isSlow
      return mayTake ? step.access.to : step.access.from
    }
    for (access, role) in Self.roles(accesses, isNamed: isNamed).sorted(by: { moment($0) < moment($1) }) {
      switch role {
      case .take, .renewal: if access.ending == .done { hold(access) } else { mayHold(access) }
      case .release: release(access)
      case .removal: displace(by: access, isBlind: false)
      case .waiting: wait(access)
      }
    }
  }

  /// Two instances have taken and released it. Or one kept it alive while another waited for it.
  var isLease: Bool {
    let isKeptAlive = hasTestedExpiry || terms.contains { $0.wasOnlyRenewed || $0.isReleased }
    return Set(terms.filter(\.isReleased).map(\.actor.instance)).count > 1 || hasWaiter && isKeptAlive
  }

  /// What each call means to its own sender.
  private static func roles(_ accesses: [InstanceAccess], isNamed: Bool) -> [(access: InstanceAccess, role: Role)] {
    let isDeleted = accesses.contains { $0.access.action == .delete }
    func mayTake(_ write: InstanceAccess) -> Bool {
      let leavesMark = write.access.values.values.contains { $0.isName || $0.clockSeconds != nil }
      return isNamed || write.access.isGuarded && (leavesMark || isDeleted)
    }
    var takes: [InstanceRun: InstanceAccess] = [:]
    func role(_ entry: InstanceAccess) -> Role? {
      guard entry.ending != .deferred else { return nil }
      guard let take = takes[entry.actor] else {
        if !entry.isWrite || entry.ending == .refused { return .waiting }
        if entry.access.action == .delete { return entry.hasWritten ? .removal : nil }
        return mayTake(entry) ? .take : nil
      }
      guard entry.isWrite else { return nil }
      return entry.releases(take) ? .release : entry.ending == .refused ? nil : .renewal
    }
    return accesses.compactMap { entry in
      guard let role = role(entry) else { return nil }
      if role == .take || role == .release { takes[entry.actor] = role == .take ? entry : nil }
      return (entry, role)
    }
  }

  private func isHeld(by actor: InstanceRun) -> Bool { current.map { terms[$0].actor == actor } ?? false }

  private mutating func hold(_ write: InstanceAccess) {
    if let current, isHeld(by: write.actor) { return terms[current].renew(by: write) }
    if let current, write.isSlow, write.from < terms[current].last.to { return mayHold(write) }
    displace(by: write, isBlind: endClaims(at: write))
    terms.append(LeaseTerm(write))
    current = terms.count - 1
    claims[write.actor] = current
  }

  private mutating func mayHold(_ write: InstanceAccess) {
    guard !isHeld(by: write.actor), unsureClaims[write.actor] == nil else { return }
    unsureClaims[write.actor] = terms.count
    terms.append(LeaseTerm(write, isUnsure: true))
  }

  private mutating func release(_ write: InstanceAccess) {
    let isBlind = endClaims(at: write)
    guard let held = current else { return }
    if isHeld(by: write.actor) {
      terms[held].isReleased = write.ending == .done
      current = nil
      waiters = [:]
    } else if write.hasWritten, terms[held].take.to < write.from {
      displace(by: write, isBlind: isBlind)
    }
  }

  /// Returns whether the sender had a claim, and has made no condition of it.
  private mutating func endClaims(at write: InstanceAccess) -> Bool {
    if let unsure = unsureClaims.removeValue(forKey: write.actor) { terms[unsure].claimEnd = write.from }
    guard let own = claims.removeValue(forKey: write.actor) else { return false }
    terms[own].claimEnd = write.from
    return !write.isConditional
  }

  private mutating func displace(by write: InstanceAccess, isBlind: Bool) {
    guard let held = current else { return }
    terms[held].displacedBy = write
    terms[held].wasOverwritten = isBlind && terms[held].take.isConditional && terms[held].take.to < write.from
    current = nil
    waiters = [:]
  }

  /// A waiter reads again and again, or repeats one condition. A loop of optimistic locking does neither.
  private mutating func wait(_ entry: InstanceAccess) {
    guard current != nil else { return }
    let earlier = waiters[entry.actor]
    let isRepeated = entry.isWrite ? earlier?.condition == entry.access.pinned : earlier?.wasRead == true
    hasWaiter = hasWaiter || isRepeated
    waiters[entry.actor] = (!entry.isWrite, entry.isWrite ? entry.access.pinned : earlier?.condition)
  }
}
