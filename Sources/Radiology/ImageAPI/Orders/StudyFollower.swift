internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Logging
internal import OS
internal import Records
internal import StoreSupport
internal import Streams

/// Carries merges, corrections and decisions from the department's table to the index.
///
/// It looks at all studies, and then at those that change. So it keeps no checkpoint, and any number may run at once.
actor StudyFollower {
  private static let trouble = "images may show an earlier patient"
  private static let idlePause = Duration.milliseconds(100)
  private static let retryPause = Duration.seconds(1)
  /// With more failing subjects, the sweep waits.
  private static let postponedMax = 100
  /// In one round, so that a long outage of the index does not load the table.
  private static let retriesMax = 4

  private let service: ServiceConnection
  private let table: String
  private let subjects: StudySubjects
  private let reporter: StudyReporter
  private let chores: Chores
  private let logger: Logger
  private var postponed: [String: (until: ContinuousClock.Instant, error: any Error)] = [:]

  init(_ service: ServiceConnection, table: String, reporter: StudyReporter, chores: Chores, logger: Logger) {
    self.service = service
    self.table = table
    self.reporter = reporter
    self.chores = chores
    self.logger = logger
    subjects = StudySubjects(RecordTable(table, service.client))
  }

  /// Outlasts every failure of the tables.
  func run() async throws {
    while true {
      do {
        let feed = try await ChartFeed(service, table: table, logger: logger, chart: StudySubjects.subject)
        try await feed.run { try await self.work(feed) }
      } catch {
        try Task.checkCancellation()
        await chores.note(Self.trouble, error)
      }
      try await TaskTimer.sleep(for: Self.retryPause)
    }
  }

  /// Changes do not wait for the sweep.
  private func work(_ feed: ChartFeed) async throws {
    try await subjects.visitAll { try await self.sweep($0, beside: feed) }
    logger.info("the studies were compared with the charts")
    while true {
      try await round(feed.takeChanged())
      try await TaskTimer.sleep(for: Self.idlePause)
    }
  }

  private func sweep(_ subject: String, beside feed: ChartFeed) async throws {
    try await round(feed.takeChanged().union([subject]))
    while postponed.count > Self.postponedMax {
      try await TaskTimer.sleep(for: Self.idlePause)
      try await round(feed.takeChanged())
    }
  }

  /// One failing study holds up no other.
  private func round(_ changed: Set<String>) async throws {
    let due = postponed.filter { $0.value.until <= .now }.sorted { $0.value.until < $1.value.until }
    for subject in changed.union(due.prefix(Self.retriesMax).map(\.key)) {
      try Task.checkCancellation()
      do {
        try await follow(subject)
        postponed[subject] = nil
      } catch {
        postponed[subject] = (.now + Self.retryPause, error)
      }
    }
    await chores.note(Self.trouble, postponed.values.first?.error)
  }

  private func follow(_ subject: String) async throws {
    var found = try await subjects.studies(of: subject)
    let index = reporter.images.index
    for datastore in found.numbers.isEmpty ? [] : try await index.catalogue.all(DatastoreRecord.shelf) {
      for number in found.numbers {
        for try await row in index.studies(in: datastore.name, with: (.patientID, number)) {
          found.studies[row.value.place.uid, default: []].insert(datastore.name)
        }
      }
    }
    var failure: (any Error)?
    for (uid, datastores) in found.studies {
      do { try await reporter.rejudge(uid, in: datastores) } catch { failure = error }
    }
    if let failure { throw failure }
  }
}
