internal import Settings

/// Sets the number of ``HeavyReaders``. Zero ends the scans.
struct ScanTable: DrillFault {
  static let name = "scan"
  static let keys = [
    SettingKey(
      "readers", .integer(unit: "readers", 1...64), default: "4",
      "For scan: the number of concurrent readers. The drill creates a table of \(HeavyReaders.items) items.")
  ]
  var readers: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self(readers: try step.integer("readers")) }

  var text: String { isRepair ? "end the scans" : "\(readers) readers scan a large table" }
  var isRepair: Bool { readers == 0 }
  var undo: (any ClusterAction)? { Self(readers: 0) }
  func apply(to cluster: DrilledCluster) async throws { cluster.readers.read(readers, of: try await cluster.view()) }
  /// The readers end with the drill, so no repair is owed.
  func noteStart(in damage: inout Damage) {}
  /// The first page takes a while. The end shows whether there were any.
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? { nil }
  func absence(in seen: ClusterObservation) -> String? { seen.pagesScanned > 0 ? nil : "no page was scanned" }
}
