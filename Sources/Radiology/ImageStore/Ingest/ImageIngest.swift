internal import DocumentKit
internal import ImageKit
internal import StoreSupport
package import Telemetry

/// The one way in for C-STORE, STOW-RS and imports: first the file, then the index. Several processes may take it at once.
package struct ImageIngest: Sendable {
  package struct Receipt: Sendable {
    package let series: SeriesPlace
    package let version: Int
    package let isRepeat: Bool

    init(_ row: SeriesRow, isRepeat: Bool) {
      series = row.value.place
      version = row.value.version.number
      self.isRepeat = isRepeat
    }
  }

  private let images: Images
  private let recent = RecentSeries()
  private let commits = TaskTurns()
  private let stored: Counter
  private let repeated: Counter
  private let refused: Counter
  private let failed: Counter

  package init(_ images: Images, registry: inout MetricRegistry) {
    let counters = ["stored", "repeated", "refused", "failed"].map {
      registry.counter("gantry_imaging_instances_total", help: "Received instances.", labels: [("outcome", $0)])
    }
    self.images = images
    (stored, repeated, refused, failed) = (counters[0], counters[1], counters[2], counters[3])
  }

  /// - Parameter file: with or without the preamble and the file meta information.
  package func read(_ file: [UInt8]) async throws -> ReceivedInstance {
    try await counting {
      let bytesMax = images.settings.instanceBytesMax
      guard file.count <= bytesMax else { throw ImageRefusal.tooLarge(bytesMax: bytesMax) }
      let prepared = try await images.codec.prepare(file)
      return try ReceivedInstance(prepared.details, file: prepared.file)
    }
  }

  /// Returns when the instance is durable. After any error but ``ImageRefusal``, the outcome is unknown.
  @discardableResult package func store(_ instance: ReceivedInstance, in datastore: String) async throws -> Receipt {
    let receipt = try await counting { try await file(instance, in: datastore) }
    (receipt.isRepeat ? repeated : stored).add()
    return receipt
  }

  /// For a refusal that the caller has found itself.
  package func counted(_ refusal: ImageRefusal) -> ImageRefusal {
    refused.add()
    return refusal
  }

  /// Stores the instance in the series that its UIDs name.
  func file(_ instance: ReceivedInstance, in datastore: String) async throws -> Receipt {
    let study = StudyPlace(datastore: datastore, uid: instance.studyUID)
    let keeper = images.keeper
    guard let rejected = try instance.rejectedUIDs() else {
      return try await write(instance, appendingTo: recent.row(instance.seriesUID, of: study)) {
        try await keeper.series(for: instance, in: datastore)
      }
    }
    return try await write(instance, appendingTo: nil) {
      guard let series = try await keeper.series(for: instance, in: datastore) else { return nil }
      try await Rejections(index: images.index, study: study).add(rejected, by: series.value.place)
      return series
    }
  }

  /// For a copy. The instance must have the UIDs of that image set.
  func file(_ instance: ReceivedInstance, in place: SeriesPlace) async throws -> Receipt {
    try await write(instance, appendingTo: nil) { try await images.index.latest(at: place) }
  }

  /// - Parameter series: reads the series for each attempt. Nil if another writer was quicker.
  private func write(
    _ instance: ReceivedInstance, appendingTo last: SeriesRow?, series: () async throws -> SeriesRow?
  ) async throws -> Receipt {
    var writer = InstanceWriter(instance, images: images, recent: recent, commits: commits)
    if let last, let receipt = try await writer.append(to: last) { return receipt }
    var receipt: Receipt?
    try await DocumentCatalogue.retrying {
      guard let row = try await series() else { return false }
      receipt = try await writer.store(in: row)
      return receipt != nil
    }
    guard let receipt else { fatalError("An instance was stored without a receipt.") }
    return receipt
  }

  private func counting<Result>(_ step: () async throws -> Result) async throws -> Result {
    do { return try await step() } catch {
      (error is ImageRefusal ? refused : failed).add()
      throw error
    }
  }
}
