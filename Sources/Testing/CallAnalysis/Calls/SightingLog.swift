/// Sightings in bounded memory.
///
/// At first it keeps all. Then it keeps one of those that are alike in each slot of time, so that a rare use survives among
/// frequent ones. Slots get longer as it fills.
struct SightingLog {
  private static let stages: Int = 10
  private static let firstSlotSeconds: Double = 0.25

  private(set) var all: [CallSighting] = []
  private var inSlot: Set<CallSighting> = []
  private var slotEndSeconds: Double = 0
  private let countMax: Int

  init(countMax: Int = ApplicationLimits.sightingsMax) { self.countMax = countMax }

  mutating func add(_ sighting: CallSighting) {
    let stage: Int = all.count * Self.stages / countMax
    guard stage == 0 || isNew(sighting, slotSeconds: Self.firstSlotSeconds * Double(1 << (stage - 1))) else { return }
    all.append(sighting)
    guard all.count >= countMax else { return }
    all = stride(from: 0, to: all.count, by: 2).map { all[$0] }
    inSlot = []
  }

  private mutating func isNew(_ sighting: CallSighting, slotSeconds: Double) -> Bool {
    if sighting.toSeconds >= slotEndSeconds { (inSlot, slotEndSeconds) = ([], sighting.toSeconds + slotSeconds) }
    var rough: CallSighting = sighting
    (rough.fromSeconds, rough.toSeconds, rough.operation) = (0, 0, "")
    rough.hash = sighting.hash.map { $0 >> 59 }
    return inSlot.insert(rough).inserted
  }
}
