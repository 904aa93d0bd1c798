import Catalog
import Coordinator
import Environment
import Items
import Messages

/// Spreads the calls of ``RegisterClients`` over the coordinators of all regions that have the table.
///
/// Some gets become queries, and some writes transactions. Some calls first go where an old catalog would send them.
final class StrongEndpoints {
  /// The first three are the first coordinators of their regions.
  let hosts: [StrongHost]
  /// The clients of all other regions use the first one.
  var openRegions = Array(StrongWorld.regions)
  /// Calls under way outside the first region.
  private(set) var callsElsewhere = 0
  private let bundler: WriteBundler
  private var random: SeededRandom
  /// The quorum's table, as it was last seen serving.
  private var formerQuorumTable: TableID?

  init(_ world: SimulatedWorld, seed: UInt64) {
    hosts = (0..<6).map { StrongHost(world, region: $0 % 3, number: $0 / 3) }
    bundler = WriteBundler(world.regions[0], oneIn: world.regions[0].options.hasTransactions ? 2 : nil)
    random = SeededRandom(seed: seed)
  }

  func submit(_ call: Call, via endpoint: Int, _ completion: @escaping (CallOutcome) -> Void) {
    var host = hosts[endpoint]
    if !openRegions.contains(host.region) || host.table == nil { host = hosts[endpoint - host.region] }
    guard let table = host.table else { return completion(.failed(.unknownTable)) }
    let weight = min(host.region, 1)
    callsElsewhere += weight
    let asked = random.chance(1, in: 3) ? call.asQuery : call
    route(asked.moved(to: table), host) { [self] outcome in
      callsElsewhere -= weight
      if case .get = call, case .page(let page) = outcome { return completion(.item(page.items.first)) }
      completion(outcome)
    }
  }

  private func route(_ call: Call, _ host: StrongHost, _ completion: @escaping (CallOutcome) -> Void) {
    func unlessRefused(_ outcome: CallOutcome) {
      guard case .failed(.unknownTable) = outcome else { return completion(outcome) }
      host.submit(call, completion)
    }
    formerQuorumTable = host.quorum.servedTable(at: host.region) ?? formerQuorumTable
    switch (random.below(4), call) {
    case (0...1, .write(let write)) where host.region == 0 && write.returns.isEmpty:
      bundler.submit(call, via: host.number, unlessRefused)
    case (0, _): host.cluster.submit(call, via: host.number, unlessRefused)
    case (2, _):
      guard let formerQuorumTable else { return host.submit(call, completion) }
      host.quorum.submit(call.moved(to: formerQuorumTable), via: host.region, unlessRefused)
    default: host.submit(call, completion)
    }
  }
}

extension StrongHost {
  var table: TableID? { cluster.servedTable(at: number) }
}

extension SimulatedCluster {
  /// Nil unless that coordinator offers the table to clients.
  func servedTable(at number: Int) -> TableID? {
    let table = coordinator(number)?.catalog.registers?.offered
    return table?.status == .active || table?.status == .updating ? table?.id : nil
  }
}

extension Call {
  fileprivate var asQuery: Call {
    guard case .get(let key, _, _) = self, let end = RowKey.end(ofPrefix: key.bytes) else { return self }
    return .query(RangeRead(lower: key, upper: RowKey(bytes: end), consistent: true))
  }

  /// The same call for the table of another cluster.
  fileprivate func moved(to table: TableID) -> Call {
    func move(_ key: RowKey) -> RowKey {
      do { return try key.moved(to: table, .string) } catch { fatalError("A simulated key cannot be read.") }
    }
    switch self {
    case .write(var write):
      write.key = move(write.key)
      return .write(write)
    case .get(let key, let consistent, _): return .get(move(key), consistent: consistent)
    case .query(let range): return Call.get(move(range.lower), consistent: true).asQuery
    default: return SimulatedTable(id: table).scan(consistent: true)
    }
  }
}
