import Archive
import Bytes
import Catalog
import Environment
import Items
import Messages
import SimulatedDisk

/// Plays one shard that writes an archive, and remembers the items at each of its cuts.
final class ModelArchive {
  typealias Items = [RowKey: EncodedItem]

  static let dayMs: UInt64 = 86_400_000
  let id: ArchiveID = ArchiveID(String(repeating: "a", count: 32))
  let store: SimulatedObjectStore = SimulatedObjectStore()
  let archive: Archive
  private(set) var catalog: Catalog = Catalog()
  private(set) var items: Items = [:]
  private(set) var cuts: [(cut: Cut, items: Items)] = []
  var nowMs: UInt64 = 100 * dayMs
  private var feed: [(key: RowKey, old: EncodedItem?, new: EncodedItem?)] = []
  private var cursor: UInt64 = 0
  private var base: ArchiveBase?
  private var random: SeededRandom

  init(seed: UInt64 = 1) {
    random = SeededRandom(seed: seed)
    archive = Archive(store)
    let key: KeySchema = KeySchema(partition: .init(name: Array("PK".utf8), type: .string))
    let definition: TableDefinition = TableDefinition(
      name: "patients", key: key, attributes: key.attributes, pointInTimeRecovery: .init(enabledAtMs: 0, days: 2))
    apply(.useRelease(Catalog.backupsRelease))
    apply(.createTable(definition, createdAtMs: 0, uniqueID: [1]))
    apply(.activate(table.id, version: 1))
    apply(.changeArchive(ArchiveChange(.start, of: id, table: table.id)))
    store.wallTimeMs = { [unowned self] in nowMs }
  }

  var table: Table { catalog.tables[0] }
  private var end: UInt64 { UInt64(feed.count) }

  @discardableResult func apply(_ command: CatalogCommand) -> CatalogOutcome { catalog.apply(command) }

  /// Several items share a hash, as those of one partition do.
  func change(_ count: Int) {
    for _ in 0..<count {
      let key: RowKey = RowKey(
        table: table.id, partition: .text("p\(random.below(40))"), sort: .text("s\(random.below(4))"))
      let map: AttributeMap = AttributeMap([.init(name: Array("v".utf8), value: .number(Number(feed.count)))])
      let new: EncodedItem? = random.chance(1, in: 4) ? nil : EncodedItem(map)
      feed.append((key, items[key], new))
      items[key] = new
    }
  }

  /// Items change between its slices.
  func writeBase(since: UInt64? = nil) throws {
    var draft: BaseDraft = BaseDraft(of: id, shard: ShardID(1), since: since ?? end, attempt: random.next())
    while true {
      var slice: BaseSlice = BaseSlice()
      let rest: [RowKey] = items.keys.filter { $0 > RowKey(bytes: draft.lastKey ?? []) }.sorted()
      for key in rest.prefix(16) { slice.add(key: key.bytes, item: items[key]?.bytes ?? []) }
      try archive.write(slice, to: &draft, salt: random.next())
      if rest.count <= 16 { break }
      change(5)
    }
    base = try archive.complete(draft, through: end, atMs: nowMs, salt: random.next())
  }

  /// - Parameter overlap: so many changes are written again, as by a new leader.
  func writeChanges(overlap: UInt64 = 0) throws {
    let after: UInt64 = cursor - min(overlap, cursor)
    var batch: ChangeBatch = ChangeBatch(keepsOld: true)
    for sequence in after..<end {
      let change = feed[Int(sequence)]
      batch.add(change.key, old: change.old, new: change.new, sequence: sequence + 1, timeMs: nowMs)
    }
    try archive.write(batch, (after, end), of: id, shard: ShardID(1), salt: random.next())
    cursor = end
  }

  /// Notes the place now, runs `later`, and then stores the cut.
  @discardableResult func cut(overlap: UInt64 = 0, later: () throws -> Void = {}) throws -> Cut {
    let (position, state): (UInt64, Items) = (end, items)
    try later()
    try writeChanges(overlap: overlap)
    nowMs += 1_000
    let parts: [Cut.Part] =
      base.map { [Cut.Part(shard: ShardID(1), hashes: 0...UInt64.max, base: $0, position: position)] } ?? []
    let cut: Cut = Cut(fromMs: nowMs, untilMs: nowMs, parts: parts)
    try archive.write(
      CutList(table: table, sinceMs: cuts.first?.cut.fromMs ?? nowMs, cuts: [cut]), of: id, salt: random.next())
    cuts.append((cut, state))
    return cut
  }

  func backUp(_ name: String, kind: Backup.Kind = .user) throws {
    let backup: Backup = Backup(id: name, name: name, kind: kind, table: table, createdAtMs: nowMs)
    try archive.write(
      Manifest(backup: backup, archive: id, cut: cuts[cuts.count - 1].cut), term: 1, salt: random.next())
  }

  func restored(_ point: RestorePoint, windowBytes: Int = 1 << 20) throws -> [EncodedItem] {
    let reader: ArchivedItems = archive.items(at: point, windowBytes: windowBytes)
    var found: [EncodedItem] = []
    while let item = try reader.next() { found.append(item) }
    return found
  }

  func point(_ number: Int) throws -> RestorePoint { try archive.point(of: id, atMs: cuts[number].cut.fromMs + 999) }

  func expected(_ number: Int) -> [EncodedItem] { cuts[number].items.sorted { $0.key < $1.key }.map(\.value) }

  /// The first cut is older than its base, and later ones have newer bases.
  static func filled(seed: UInt64 = 1, stepMs: UInt64 = 0) throws -> ModelArchive {
    let model: ModelArchive = ModelArchive(seed: seed)
    model.change(200)
    try model.cut { try model.writeBase(since: 150) }
    for round in 1..<10 {
      model.nowMs += stepMs
      if round % 4 == 0 { try model.writeBase() }
      model.change(30)
      try model.cut(overlap: round % 3 == 0 ? 10 : 0) { model.change(3) }
    }
    return model
  }
}
