internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import Records
internal import StoreSupport

/// Tells the department's table what the index has of a study, and tells the index whose study it is.
struct StudyReporter: Sendable {
  struct Comparison {
    /// How many instances the table knows that the index lacks.
    let lost: Int
    /// Nil if table and index agree.
    let difference: String?
    let version: StudyReading.Version
  }

  let images: Images
  let recorder: StudyRecorder

  func matchWoken(in chores: Chores) async throws {
    try await chores.repeating("studies wait to join late orders") { try await recorder.matchWoken() }
  }

  /// For a change of the images.
  ///
  /// - Parameter readsLists: whether it also mends the rows of searches.
  func report(_ uid: String, in datastores: Set<String>, readsLists: Bool = false) async throws {
    let reading = StudyReading(uid, in: datastores, of: images)
    try await DocumentCatalogue.retrying {
      let chart = try await recorder.record(uid, read: reading.read)
      // A series may be deleted just before our write. Another process then sees nothing to undo, so we look again.
      return try await settle(reading, by: chart, readsLists: readsLists) ? await reading.isStillStored() : false
    }
  }

  /// For a change of the chart.
  func rejudge(_ uid: String, in datastores: Set<String>) async throws {
    let reading = StudyReading(uid, in: datastores, of: images)
    try await DocumentCatalogue.retrying {
      guard let chart = try await recorder.rejudge(uid, read: reading.read) else { return true }
      return try await settle(reading, by: chart, readsLists: false)
    }
  }

  /// Changes nothing.
  func compare(_ uid: String, in datastores: Set<String>) async throws -> Comparison {
    let reading = StudyReading(uid, in: datastores, of: images)
    let found = try await recorder.compare(uid, read: reading.read)
    var difference: String?
    for copy in reading.copies where try await !copy.follows(found.chart, readsLists: true) {
      difference = "the image index does not show this study's patient as the chart has it"
    }
    if !found.isShown { difference = "the department's table does not show this study as it is stored" }
    return Comparison(lost: found.lost, difference: difference, version: reading.version)
  }

  /// False if the index had to change. The chart may have changed again meanwhile, so the caller then looks once more.
  private func settle(_ reading: StudyReading, by chart: ChartedStudy, readsLists: Bool) async throws -> Bool {
    var isSettled = true
    for copy in reading.copies where try await !copy.follows(chart, readsLists: readsLists) {
      try await copy.follow(chart)
      isSettled = false
    }
    return isSettled
  }
}
