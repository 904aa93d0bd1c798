/// The repairs that a drill still owes its cluster. Pure.
struct Damage: Sendable {
  /// Links come first, so that a process that starts finds the others. Repairs that are not listed come last.
  private static let order: [any ClusterAction.Type] = [
    HealLinks.self, RepairDisk.self, ShiftClock.self, ResumeProcess.self, StartProcess.self,
  ]

  private var owed: [any ClusterAction] = []
  /// For people: the changes that no repair takes back.
  var lasting: [String] = []

  var repairs: [any ClusterAction] {
    func rank(_ repair: any ClusterAction) -> Int { Self.order.firstIndex { $0 == type(of: repair) } ?? .max }
    return owed.sorted { rank($0) < rank($1) }
  }

  /// Repairs of one type become one repair of all their processes.
  mutating func owe<Repair: ClusterAction>(_ repair: Repair) {
    guard var merged = repair as? any TargetedAction else { return owed.append(repair) }
    let earlier = owed.first { $0 is Repair } as? any TargetedAction
    merged.names = Set(merged.names + (earlier?.names ?? [])).sorted()
    owed = owed.filter { !($0 is Repair) } + [merged]
  }

  mutating func settle<Repair: ClusterAction>(_ repair: Repair) {
    if let targeted = repair as? any TargetedAction {
      forget(targeted.names) { $0 is Repair }
    } else if let place = owed.firstIndex(where: repair.equals) {
      owed.remove(at: place)
    }
  }

  /// Takes processes out of the chosen repairs.
  mutating func forget(_ names: [String], in isChosen: (any ClusterAction) -> Bool = { _ in true }) {
    owed = owed.compactMap { repair in
      guard isChosen(repair), let targeted = repair as? any TargetedAction else { return repair }
      return targeted.keeping { !names.contains($0) }
    }
  }
}
