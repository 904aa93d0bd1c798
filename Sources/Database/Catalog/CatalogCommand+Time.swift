extension CatalogCommand {
  /// The command with another time; nil if it has none, or `correct` leaves it as it is.
  ///
  /// - Parameter correct: takes and returns milliseconds since 1970.
  public func dated(_ correct: (UInt64) -> UInt64) -> CatalogCommand? {
    switch self {
    case .createTable(let definition, let createdAtMs, let uniqueID):
      let timeMs = correct(createdAtMs)
      return timeMs == createdAtMs ? nil : .createTable(definition, createdAtMs: timeMs, uniqueID: uniqueID)
    case .createUnnumbered(let definition, let createdAtMs, let uniqueID):
      let timeMs = correct(createdAtMs)
      return timeMs == createdAtMs ? nil : .createUnnumbered(definition, createdAtMs: timeMs, uniqueID: uniqueID)
    case .ensureReplica(let definition, let createdAtMs, let uniqueID):
      let timeMs = correct(createdAtMs)
      return timeMs == createdAtMs ? nil : .ensureReplica(definition, createdAtMs: timeMs, uniqueID: uniqueID)
    case .alterTable(var alteration):
      let timeMs = correct(alteration.atMs)
      guard timeMs != alteration.atMs else { return nil }
      alteration.atMs = timeMs
      return .alterTable(alteration)
    default: return nil
    }
  }
}
