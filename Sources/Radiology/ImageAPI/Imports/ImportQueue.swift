internal import DocumentKit
internal import ImageStore
internal import OS
internal import StoreSupport

/// Gives each open job a step in turn, so that a large or stuck job holds up no other. Every server runs it.
struct ImportQueue: Sendable {
  private typealias Ticket = Shelf<ImportTicket>.Row

  private static let leaseMs = 5_000
  /// In a row. Only their end clears an old warning.
  private static let roundsMax = 50

  let importer: FileImporter
  private let server = DocumentContent.newID()

  private var catalogue: DocumentCatalogue { importer.images.index.catalogue }

  func run(in chores: Chores) async throws {
    try await chores.repeating("import jobs wait") {
      for _ in 1...Self.roundsMax { guard try await round() else { return } }
    }
  }

  /// Returns whether a job has advanced.
  private func round() async throws -> Bool {
    var (hasAdvanced, failure) = (false, (any Error)?.none)
    try await catalogue.visit(ImportTicket.queue) { ticket in
      try Task.checkCancellation()
      do { if try await advance(ticket) { hasAdvanced = true } } catch { failure = error }
    }
    if !hasAdvanced, let failure { throw failure }
    return hasAdvanced
  }

  private func advance(_ free: Ticket) async throws -> Bool {
    guard let ticket = try await lease(free) else { return false }
    if let job = try await catalogue.get(ticket.name, in: DICOMImportJob.all(in: ticket.value.datastore)) {
      guard job.value.phase == .ended else {
        var step = ImportStep(job, importer)
        return try await step.take()
      }
      try await catalogue.visit(job.value.outcomes) { _ = try await catalogue.commit([$0.removal], usesToken: false) }
    }
    return try await catalogue.commit([ticket.removal], usesToken: false)
  }

  private func lease(_ ticket: Ticket) async throws -> Ticket? {
    let now = EpochTime.nowMs
    guard ticket.value.server == server || abs(now - ticket.value.leasedAtMs) > Self.leaseMs else { return nil }
    let leased = ticket.with { ($0.server, $0.leasedAtMs) = (server, now) }
    return try await catalogue.commit([leased.replacing(ticket)], usesToken: false) ? leased : nil
  }
}
