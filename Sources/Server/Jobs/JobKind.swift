package import Catalog

/// One kind of long work, such as a restore. It runs as blocking code on a thread of a coordinator.
package protocol JobKind: Sendable {
  /// Stored in the names of its records.
  var name: String { get }

  /// Whether it uses ``CoordinatorJob/write(_:)``. Its writes are then fenced before it ends.
  var writesBesideClients: Bool { get }

  /// Does the work. After a crash it is called again, perhaps in another coordinator, with the last stored progress.
  ///
  /// A ``JobFailure`` ends the job. After any other error it runs again, a few times. A ``JobInterruption`` must pass.
  func run(_ job: CoordinatorJob) throws

  /// For work that no client asks for: whether to start it now. `last` is its last run, which has ended.
  func isDue(after last: JobRecord?, in catalog: Catalog, atMs: UInt64) -> Bool

  /// The tokens of the archive's restore points that an open job reads. Their objects do not expire.
  func archivePoints(of record: JobRecord) -> [String]
}

extension JobKind {
  package var writesBesideClients: Bool { false }

  package func isDue(after last: JobRecord?, in catalog: Catalog, atMs: UInt64) -> Bool { false }

  package func archivePoints(of record: JobRecord) -> [String] { [] }
}

/// Why a job failed. Clients read it, so it holds no item values or keys.
package struct JobFailure: Error, Equatable, Sendable {
  package var code: String
  package var message: String

  package init(code: String, message: String) {
    self.code = code
    self.message = message
  }
}

/// The job must stop here. It was cancelled, its coordinator stops, or another one may have taken it.
package struct JobInterruption: Error {}

/// A fault that may pass.
package struct JobSetback: Error, CustomStringConvertible {
  package let description: String
  /// An object store does not answer. The job waits for it much longer than for other faults.
  let isOutage: Bool

  package init(_ description: String, isOutage: Bool = false) {
    self.description = description
    self.isOutage = isOutage
  }
}
