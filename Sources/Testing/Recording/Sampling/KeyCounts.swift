/// How often each key was used, by its hash. When it is full, it forgets the rarer half.
struct KeyCounts: Sendable {
  /// Accesses whose keys are counted together.
  struct Scope: Hashable {
    private let names: [String?]
    private let target: Access.Target
    private let entity: Int

    init(_ operation: String, _ access: Access) {
      names = [operation, access.table.name, access.source.name, access.verb.rawValue]
      (target, entity) = (access.target, access.entity)
    }
  }

  /// The keys of one pattern.
  struct Share {
    /// In descending order.
    var uses: [Int] = []
    var hottest: Int?
    var itemsPerPartition = 1
  }

  private var partitions: [Int: Int] = [:]
  private var forgottenUses = 0
  private var items = Set<Int>()
  private var itemsPerPartition = 1

  mutating func add(partition: Int, items used: [Int]) {
    partitions[partition, default: 0] += 1
    if items.count < RecordLimits.countedKeysMax {
      items.formUnion(used)
      itemsPerPartition = max(items.count / partitions.count, 1)
    }
    guard partitions.count > RecordLimits.countedKeysMax else { return }
    for (key, uses) in partitions.sorted(by: { $0.value < $1.value }).prefix(partitions.count / 2) {
      partitions[key] = nil
      forgottenUses += uses
    }
  }

  /// Gives each key to one pattern. If all patterns had the whole skew, a hot key would become several warm ones.
  func shares(for demands: [Int]) -> [Share] {
    let spare = min(forgottenUses, RecordLimits.countedKeysMax)
    let keys = (Array(partitions) + (0..<spare).map { (key: $0, value: (forgottenUses + $0) / spare) })
      .sorted { ($0.value, $0.key) > ($1.value, $1.key) }
    let scale = Double(keys.sum(\.value)) / Double(demands.sum { $0 })
    var room = demands.map { Double($0) * scale }
    var shares = demands.map { _ in Share(itemsPerPartition: itemsPerPartition) }
    for (key, uses) in keys {
      guard let place = room.indices.max(by: { room[$0] < room[$1] }) else { break }
      room[place] -= Double(uses)
      shares[place].uses.append(uses)
      shares[place].hottest = shares[place].hottest ?? key
    }
    return shares
  }
}
