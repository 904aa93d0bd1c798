internal import Expressions
internal import TableKit

/// The partition keys of a table or an index. A local index has those of its table.
struct KeySpace: Hashable {
  let table: String
  let keys: [QueryKey]
}

/// How often each partition key was used, by its hash. When it is full, it forgets the rarer half.
struct KeyCounts: Sendable {
  /// Accesses whose keys are counted together.
  struct Scope: Hashable {
    let space: KeySpace
    private let names: [String?]
    private let target: Access.Target
    private let entity: Int

    /// - Parameter source: that of the access, or an index that it writes.
    init(_ operation: String, _ access: Access, in source: TableDesign.Source) {
      space = KeySpace(table: access.table.name, keys: source.partition)
      names = [operation, source.name, access.verb.rawValue]
      (target, entity) = (access.target, access.entity)
    }
  }

  private(set) var partitions: [Int: Int] = [:]
  private(set) var itemsPerPartition = 1
  private var forgottenUses = 0
  private var items = Set<Int>()

  init(sumOf all: [KeyCounts] = []) {
    for counts in all { partitions.merge(counts.partitions, uniquingKeysWith: +) }
    forgottenUses = all.sum(\.forgottenUses)
  }

  var total: Int { partitions.values.reduce(forgottenUses, +) }
  var hottestUses: Int { partitions.values.max() ?? 0 }

  /// The hottest first. Made-up keys stand for the forgotten ones.
  var descending: [(key: Int, value: Int)] {
    let spare = min(forgottenUses, RecordingLimits.countedKeysMax)
    return (Array(partitions) + (0..<spare).map { (key: $0, value: (forgottenUses + $0) / spare) })
      .sorted { ($0.value, $0.key) > ($1.value, $1.key) }
  }

  mutating func add(partition: Int, item: Int) {
    partitions[partition, default: 0] += 1
    if items.count < RecordingLimits.countedKeysMax {
      items.insert(item)
      itemsPerPartition = max(items.count / partitions.count, 1)
    }
    guard partitions.count > RecordingLimits.countedKeysMax else { return }
    for (key, uses) in partitions.sorted(by: { $0.value < $1.value }).prefix(partitions.count / 2) {
      partitions[key] = nil
      forgottenUses += uses
    }
  }
}
