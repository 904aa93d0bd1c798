import Catalog
import Items
import Messages

/// A table that a shard serves, with what follows from its settings.
final class ServedTable {
  let settings: TableSettings
  let locals: [IndexPlan]
  let globals: [IndexPlan]
  /// Both, the global ones first.
  let plans: [IndexPlan]
  /// The table has no indexes, stream, replicas or archive, so a write touches only the item's row.
  private(set) var isPlain: Bool = false
  /// Whether changes of its items go into its feed.
  private(set) var hasFeed: Bool = false
  private(set) var isArchived: Bool = false
  /// Whether anybody needs the image before a change. Reading it is most of what a feed costs.
  private(set) var needsOldImages: Bool = true
  /// The table is being dropped, and its archive takes its last changes.
  private(set) var isClosed: Bool = false
  /// When a client sent the newest change in the feed; nil if that is not known.
  var changedAtMs: UInt64?
  /// Nil if every region holds everything.
  let residency: ResidencyPlan?
  let strongRole: StrongRole?
  var feed: FeedState
  var expiryIndex: ExpiryIndex? { didSet { followReaders() } }
  /// Deletions of versioned items since the replica was opened. It starts at 1 to stand for all earlier ones.
  var removals: UInt64 = 1

  init(_ settings: TableSettings, feed: FeedState) {
    self.settings = settings
    self.feed = feed
    residency = ResidencyPlan(settings)
    strongRole = StrongRole(settings.replication)
    let all = settings.indexes.map { IndexPlan($0, of: settings) }
    locals = all.filter { $0.layout.isLocal }
    globals = all.filter { !$0.layout.isLocal }
    plans = globals + locals
    followReaders()
  }

  /// To be called when the feed's archive has changed.
  func followReaders() {
    let hasOtherReaders: Bool =
      !globals.isEmpty || settings.stream != nil || settings.hiddenStream != nil || settings.replication != nil
    isArchived = feed.archive.map { $0.duty != .stop } ?? false
    isClosed = feed.archive?.duty == .close
    hasFeed = hasOtherReaders || isArchived
    isPlain = !hasFeed && locals.isEmpty && expiryIndex == nil
    needsOldImages = hasOtherReaders || !locals.isEmpty || archivesOldImages
  }

  private var archivesOldImages: Bool { isArchived && feed.archive?.firstBase == nil }

  /// Whether its feed has records, or is going to have some.
  var keepsFeed: Bool { hasFeed || !feed.streams.isEmpty }

  /// Whether versions lie beside its items; they stay when the replicas in other regions have gone.
  var hasVersions: Bool { settings.replication != nil || feed.clock > 0 }

  var owesIndexes: Bool { !globals.isEmpty && feed.cursor < feed.end }

  var owesRegions: Bool { feed.regions.contains { $0.cursor < feed.end || !$0.isCopied } }

  /// No reader needs the records up to here. Never goes back.
  var spare: UInt64 {
    var spare = feed.end
    if !globals.isEmpty { spare = min(spare, feed.cursor) }
    for region in feed.regions { spare = min(spare, region.cursor) }
    if isArchived, let cursor = feed.archive?.cursor { spare = min(spare, cursor) }
    if let first = feed.streams.first { spare = min(spare, max(feed.expired, first.since)) }
    return spare
  }

  /// An earlier release could not read its settings, or would not fence it.
  var needsOptionsFormat: Bool {
    strongRole != nil || settings.hiddenStream != nil || locals.contains { $0.layout.vector != nil }
  }

  func plan(of index: TableID) -> IndexPlan? { plans.first { $0.id == index } }

  /// If a stream and the archive are the only readers, empties the images that neither needs. An empty image still shows
  /// that the item existed.
  func strip(_ record: inout ChangeRecord) {
    guard globals.isEmpty, settings.replication == nil, settings.hiddenStream == nil, let view = settings.stream?.view
    else { return }
    if !view.showsOld, record.old != nil, !archivesOldImages { record.old = EncodedItem(trusted: []) }
    if !view.showsNew, record.new != nil, !isArchived { record.new = EncodedItem(trusted: []) }
  }
}
