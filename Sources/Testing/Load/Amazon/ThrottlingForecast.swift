internal import Items
internal import ReportKit
internal import TableKit

/// At which rates Amazon's published limits would throttle a workload. Pure.
struct ThrottlingForecast: Sendable, Equatable {
  struct Limit: Sendable, Equatable {
    /// The raw values are in the JSON.
    enum Kind: String {
      case partition, provisioned, onDemandMaximum, onDemandStart
    }

    let kind: Kind
    let source: SourceName
    let partition: PartitionName?
    let isWrite: Bool
    let unitsPerSecond: Double
    let unitsPerOperation: Double

    var key: String? { partition?.key }
    /// Operations a second, of the whole workload.
    var rate: Double { unitsPerSecond / unitsPerOperation }
  }

  private static let limitsMax = 5
  private static let caution =
    "This trusts the units that the endpoint reports, and counts those of indexes for their table."

  /// The lowest first, and not empty.
  let limits: [Limit]
  /// That of the run, with all its parts.
  let rate: Double
  /// Other emulators may report units that are not Amazon's, and are not asked for those of indexes.
  private let isOfGantry: Bool

  /// Nil if the service reported no capacity.
  ///
  /// - Parameter tables: their descriptions.
  init?(_ report: RunReport, tables: [JSONValue], isOfGantry: Bool) {
    let designs = tables.compactMap(TableDesign.init)
    let all = CapacityDemand(report, designs: designs).units.filter { $0.value > 0 }
      .compactMap { use, units -> Limit? in
        guard let (kind, allowed) = Self.allowance(for: use, in: tables) else { return nil }
        return Limit(
          kind: kind, source: use.source, partition: use.key, isWrite: use.isWrite, unitsPerSecond: allowed,
          unitsPerOperation: units)
      }
    guard !all.isEmpty else { return nil }
    limits = Array(all.sorted { ($0.rate, $0.subject) < ($1.rate, $1.subject) }.prefix(Self.limitsMax))
    rate = report.total.perSecond * Double(report.settings.part?.count ?? 1)
    self.isOfGantry = isOfGantry
  }

  private static func allowance(for use: CapacityDemand.Use, in tables: [JSONValue]) -> (Limit.Kind, Double)? {
    if use.key != nil { return (.partition, PublishedUnits.partition.units(isWrite: use.isWrite)) }
    let table = tables.first { $0["TableName"]?.text == use.source.table }
    let indexes = table?["GlobalSecondaryIndexes"]?.elements ?? []
    guard
      let owner = use.source.index == nil ? table : indexes.first(where: { $0["IndexName"]?.text == use.source.index })
    else { return nil }
    let word = use.isWrite ? "Write" : "Read"
    func units(_ group: String, _ name: String) -> Double? {
      owner.member(group)?.member(name)?.double.flatMap { $0 > 0 ? $0 : nil }
    }
    if let provisioned = units("ProvisionedThroughput", "\(word)CapacityUnits") { return (.provisioned, provisioned) }
    let start = max(
      units("WarmThroughput", "\(word)UnitsPerSecond") ?? 0, PublishedUnits.newTable.units(isWrite: use.isWrite))
    let maximum = units("OnDemandThroughput", "Max\(word)RequestUnits") ?? .infinity
    return maximum <= start ? (.onDemandMaximum, maximum) : (.onDemandStart, start)
  }

  var sentences: [String] {
    let first = limits[0]
    let start =
      "Amazon would throttle from about \(first.rateText) operations a second"
      + (rate > first.rate ? ", so it would not take this run's \(Decimals.fixed(rate, 0))." : ".")
    let amount = Decimals.shortest(first.unitsPerOperation, 3)
    let reason =
      "An operation takes \(amount) \(first.unitName.dropLast(amount == "1" ? 1 : 0)) on average from "
      + "\(first.subject), and \(first.kind.text) \(Decimals.fixed(first.unitsPerSecond, 0)) a second."
    return [start, reason] + (isOfGantry ? [] : [Self.caution])
  }

  var html: String {
    let rows = limits.map {
      [$0.subject, $0.unitName, Decimals.shortest($0.unitsPerOperation, 3), Decimals.fixed($0.unitsPerSecond, 0)]
        + [$0.rateText]
    }
    return "<section><h2>Throttling on Amazon DynamoDB</h2>\n"
      + "<p>\(HTMLText.escaped(sentences.joined(separator: " ")))</p>\n"
      + HTMLText.table(
        ["limit of", "units", "an operation", "allowed a second", "operations a second"], rows, words: 2)
      + "<p class=\"run\">Computed from Amazon's published limits, and not checked against the service.</p></section>\n"
  }

  var json: JSONValue {
    .members([
      "ratePerSecond": .decimal(limits[0].rate), "isExceeded": .bool(rate > limits[0].rate),
      "limits": .array(limits.map(\.json)),
    ])
  }
}

extension ThrottlingForecast.Limit {
  fileprivate var subject: String { partition?.description ?? source.description }
  fileprivate var unitName: String { isWrite ? "write units" : "read units" }
  fileprivate var rateText: String { Decimals.shortest(rate, rate < 10 ? 2 : 0) }

  fileprivate var json: JSONValue {
    .members([
      "limit": .text(kind.rawValue), "table": .text(source.table), "index": .text(source.index), "key": .text(key),
      "isWrite": .bool(isWrite), "unitsPerSecond": .decimal(unitsPerSecond),
      "unitsPerOperation": .decimal(unitsPerOperation), "ratePerSecond": .decimal(rate),
    ])
  }
}

extension ThrottlingForecast.Limit.Kind {
  fileprivate var text: String {
    switch self {
    case .partition: "one partition serves"
    case .provisioned: "it is provisioned for"
    case .onDemandMaximum: "its on-demand maximum is"
    case .onDemandStart: "until it has scaled up on demand, it serves"
    }
  }
}

extension RunReport {
  /// Adds the rate at which Amazon would throttle, if the plan has described its tables.
  package mutating func addForecast(for plan: WorkloadPlan) {
    guard let tables = plan.descriptions else { return }
    forecast = ThrottlingForecast(self, tables: tables, isOfGantry: plan.isAtGantry)
  }
}
