package import Catalog
package import DataAPI
import Items

/// `OnDemandThroughput` and `WarmThroughput` of a table, or of one of its global indexes.
package struct CapacityRequest {
  package var limits: TableRequest.Units?
  package var warm: TableRequest.Units?
  /// Nil: the table's own.
  package var index: String?

  package init(limits: TableRequest.Units? = nil, warm: TableRequest.Units? = nil, index: String? = nil) {
    self.limits = limits
    self.warm = warm
    self.index = index
  }

  /// What a table or index that is made now is to have.
  ///
  /// - Parameter throughput: what is provisioned; nil on demand.
  func details(beside throughput: Throughput?) throws(APIError) -> CapacityDetails {
    if throughput != nil, let member = limitNames.first {
      throw .invalid(
        "\(member) for OnDemandThroughput\(colonPlace) cannot be specified when table BillingMode is PROVISIONED.")
    }
    try checkLimits(removable: false)
    var details = CapacityDetails()
    details.limits.readUnits = limits?.readUnits.map { UInt64($0) }
    details.limits.writeUnits = limits?.writeUnits.map { UInt64($0) }
    guard let warm, warm.readUnits != nil || warm.writeUnits != nil else { return details }
    details.warm = try raised(to: warm, from: CapacityDetails().warmUnits(beside: throughput)) { member in
      guard throughput != nil else {
        return "initial throughput for OnDemand. See: https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/"
          + "on-demand-capacity-mode.html#on-demand-capacity-mode-initial"
      }
      return "\(member == "ReadUnitsPerSecond" ? "Read" : "Write")CapacityUnits of ProvisionedThroughput"
    }
    return details
  }

  /// What one that has `current` is to have. What is not named stays, and -1 removes a limit.
  package func details(insteadOf current: CapacityDetails, beside throughput: Throughput?) throws(APIError)
    -> CapacityDetails
  {
    if throughput != nil, let member = limitNames.first {
      throw .invalid(
        "\(member) for OnDemandThroughput\(colonPlace) cannot be specified when the table BillingMode is PROVISIONED")
    }
    try checkLimits(removable: true)
    var details = current
    if let units = limits?.readUnits { details.limits.readUnits = units < 0 ? nil : UInt64(units) }
    if let units = limits?.writeUnits { details.limits.writeUnits = units < 0 ? nil : UInt64(units) }
    guard let warm else { return details }
    details.warm = try raised(to: warm, from: current.warmUnits(beside: throughput)) { _ in
      "current WarmThroughput, decreasing WarmThroughput is not supported"
    }
    return details
  }

  private var limitNames: [String] {
    [limits?.readUnits.map { _ in "MaxReadRequestUnits" }, limits?.writeUnits.map { _ in "MaxWriteRequestUnits" }]
      .compactMap { $0 }
  }

  /// With a colon of the service's own.
  private var colonPlace: String { index.map { " for index : \($0)" } ?? "" }

  private func checkLimits(removable: Bool) throws(APIError) {
    for (units, member) in [
      (limits?.readUnits, "MaxReadRequestUnits"), (limits?.writeUnits, "MaxWriteRequestUnits"),
    ] {
      guard let units, units < 1, !(removable && units == -1) else { continue }
      let place = index == nil ? " for table" : colonPlace
      throw .invalid("Requested \(member) for OnDemandThroughput\(place) is outside of valid range")
    }
  }

  private func raised(
    to asked: TableRequest.Units, from least: Throughput, _ what: (String) -> String
  ) throws(APIError) -> Throughput {
    for (units, least, member) in [
      (asked.readUnits, least.readUnits, "ReadUnitsPerSecond"),
      (asked.writeUnits, least.writeUnits, "WriteUnitsPerSecond"),
    ] {
      guard let units, units < Int(clamping: least) else { continue }
      let place = index.map { "index \($0)" } ?? "table"
      throw .invalid("Requested \(member) for WarmThroughput for \(place) is lower than \(what(member))")
    }
    return Throughput(
      readUnits: asked.readUnits.map { UInt64($0) } ?? least.readUnits,
      writeUnits: asked.writeUnits.map { UInt64($0) } ?? least.writeUnits)
  }
}

extension CapacityDetails {
  private static let onDemand = Throughput(
    readUnits: UInt64(PublishedUnits.newTable.read), writeUnits: UInt64(PublishedUnits.newTable.write))

  /// What the table or index is ready for: never less than it has or begins with.
  ///
  /// - Parameter throughput: what is provisioned; nil on demand.
  package func warmUnits(beside throughput: Throughput?) -> Throughput {
    let least = throughput ?? Self.onDemand
    return Throughput(
      readUnits: max(warm?.readUnits ?? 0, least.readUnits), writeUnits: max(warm?.writeUnits ?? 0, least.writeUnits))
  }
}
