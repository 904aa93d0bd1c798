internal import Items

extension RunReport {
  /// Reads what ``json`` wrote. Members that are not known are passed over; one that is missing or of another type is
  /// an error that names it.
  public init(parsing bytes: [UInt8]) throws(ReportError) {
    let json: JSONValue
    do {
      json = try JSONValue(parsing: bytes)
    } catch {
      throw ReportError("this is not a load report: \(error.message)")
    }
    let report = ReportMember(value: json)
    guard let format = json["format"]?.integer, json["settings"] != nil else {
      throw ReportError("this is not a load report: its members 'format' and 'settings' are missing")
    }
    guard format == Self.format else {
      throw ReportError("the report is of format \(format); this gantry reads format \(Self.format)")
    }
    try self.init(report)
    try checkKinds()
  }

  private init(_ report: ReportMember) throws(ReportError) {
    settings = try report["settings"].decoded()
    startedAt = try report["startedAt"].decoded()
    elapsedMs = try report["elapsedMs"].decoded()
    isInterrupted = try report["interrupted"].decoded()
    operations = try report["operations"].decoded()
    total = try report["total"].decoded()
    errors = try report["errors"].decoded()
    retries = try report["retries"].decoded()
    missed = try report["missed"].decoded()
    consumedCapacity = try report["consumedCapacityUnits"].decodedUnlessNull()
    cpuMicrosecondsPerOperation = try report["cpuMicrosecondsPerOperation"].decoded()
    assertions = try report["assertions"].decoded()
    seconds = try report["seconds"].decoded()
    histograms = try report["histograms"].decodedUnlessNull()
    cost = try report["cost"].decodedUnlessNull()
  }

  private func checkKinds() throws(ReportError) {
    for (index, second) in seconds.enumerated() where second.kinds.count != operations.count {
      throw ReportError(
        "'seconds[\(index)].kinds' has \(second.kinds.count) elements; there should be one for each of the "
          + "\(operations.count) operations")
    }
  }
}
