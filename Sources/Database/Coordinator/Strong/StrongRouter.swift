import Catalog
public import Environment
import Messages

/// Picks the calls that concern strong tables and need the newest items, and carries them out with the quorum. All other
/// calls stay with the region's own copy. Confined to the loop of its two coordinators.
public final class StrongRouter {
  /// A coordinator, and the way to submit calls to it.
  public struct Lane {
    let coordinator: Coordinator
    let submit: (Call, @escaping (CallOutcome) -> Void) -> Void

    public init(_ coordinator: Coordinator, submit: @escaping (Call, @escaping (CallOutcome) -> Void) -> Void) {
      (self.coordinator, self.submit) = (coordinator, submit)
    }
  }

  public typealias Lanes = (local: Lane, quorum: Lane)

  let region: String
  private let local: Lane
  private let quorum: Lane
  private(set) var now = Instant.zero
  private var sleeping: [(until: Instant, work: () -> Void)] = []
  private var known: (version: UInt64, foundings: Int, strongTables: Set<TableID>) = (0, 0, [])

  private static let retryDelay = Span.milliseconds(40)

  public init(region: String, local: Lane, quorum: Lane) {
    (self.region, self.local, self.quorum) = (region, local, quorum)
  }

  /// False if the call is for the region's own coordinator. Otherwise `completion` runs once, later.
  ///
  /// - Parameter lanes: other ways to the same coordinators, for this call.
  public func takes(_ call: Call, now: Instant, by lanes: Lanes? = nil, _ completion: @escaping (CallOutcome) -> Void)
    -> Bool
  {
    guard let table = call.tableWithNewestItems, isStrong(table) else { return false }
    self.now = now
    StrongCall(call, on: table, self, lanes ?? (local, quorum), completion).attempt()
    return true
  }

  /// To be called every 10 to 20 ms.
  public func tick(now: Instant) {
    self.now = now
    let due = Array(sleeping.prefix { $0.until <= now })
    sleeping.removeFirst(due.count)
    for entry in due { entry.work() }
  }

  func later(_ work: @escaping () -> Void) { sleeping.append((now + Self.retryDelay, work)) }

  private func isStrong(_ table: TableID) -> Bool {
    let own = local.coordinator
    if known.version != own.catalog.version || known.foundings != own.foundings {
      known = (own.catalog.version, own.foundings, Set(own.catalog.tables.filter(\.isStrong).map(\.id)))
    }
    return known.strongTables.contains(table)
  }
}

extension Call {
  /// The table whose newest items the call needs.
  fileprivate var tableWithNewestItems: TableID? {
    switch self {
    case .write(let write): write.key.table
    case .get(let key, consistent: true, _): key.table
    case .query(let range), .scan(let range): range.consistent ? range.lower.table : nil
    case .changeBackups(.create(_, _, let table, _)): table
    default: nil
    }
  }
}
