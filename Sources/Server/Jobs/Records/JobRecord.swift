package import Catalog

/// What the metadata group keeps of a job.
package struct JobRecord: Equatable, Sendable {
  /// The raw values are stored.
  package enum Status: UInt8, Sendable {
    case running = 1
    case cancelling = 2
    case completed = 3
    case failed = 4
    case cancelled = 5
  }

  /// The loop of a coordinator that runs a job.
  struct Holder: Equatable, Sendable {
    var coordinator: String
    /// Differs between the lives of a coordinator.
    var life: UInt64
    var loop: UInt64
  }

  package var kind: String
  package var id: String
  /// The prefix of the tables of the access key that started it; empty unless keys are separate.
  package var space: String
  package var status: Status = .running
  package var startedAtMs: UInt64
  package var endedAtMs: UInt64?
  /// What was asked for, in the kind's own form.
  package var request: [UInt8]
  package var progress: [UInt8] = []
  package var failure: JobFailure?
  /// The table that the job fills.
  package var table: JobTable?
  var holder: Holder?

  static let prefix: String = "jobs/"

  package init(kind: String, id: String, space: String = "", startedAtMs: UInt64, request: [UInt8] = []) {
    self.kind = kind
    self.id = id
    self.space = space
    self.startedAtMs = startedAtMs
    self.request = request
  }

  /// The name of its catalog record.
  package var name: String { Self.name(kind: kind, id: id, space: space) }

  package static func name(kind: String, id: String, space: String) -> String { "\(prefix)\(kind)/\(space)\(id)" }

  package var hasEnded: Bool { status != .running && status != .cancelling }
}

/// The table that a job fills.
package struct JobTable: Equatable, Sendable {
  /// As it will be in the end, under the name that the client gave.
  package var definition: TableDefinition
  package var uniqueID: [UInt8]

  package init(definition: TableDefinition, uniqueID: [UInt8]) {
    self.definition = definition
    self.uniqueID = uniqueID
  }

  /// The table while it is loaded. A stream must not show the loaded items, and none may expire before the rest is there.
  /// Global indexes are built afterwards, because the catalog then knows when they are complete.
  package func whileLoading(by job: String) -> TableDefinition {
    var loading: TableDefinition = whileSealed(by: job)
    loading.indexes.removeAll { $0.kind == .global }
    loading.stream = nil
    loading.timeToLive = nil
    loading.details.fill = TableFill(job: job)
    return loading
  }

  /// A table that may still fail must stay deletable, and leave no backup and no replica.
  func whileSealed(by job: String) -> TableDefinition {
    var sealed: TableDefinition = definition
    sealed.deletionProtection = false
    sealed.pointInTimeRecovery = nil
    sealed.replicas = nil
    sealed.details.fill = TableFill(job: job, stage: .sealed)
    return sealed
  }
}
