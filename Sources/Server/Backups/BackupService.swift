package import Archive
package import Catalog
internal import Coordinator
package import DataAPI
package import Environment
package import Jobs
package import Messages
internal import NIOCore
internal import NIOPosix

/// What the operations on backups share: the region's archive, if the coordinator has that setting.
package struct BackupService: Sendable {
  private let store: (any ObjectStore)?
  /// Blocks until this cluster owns the archive. Throws if another one does.
  package var claimArchive: @Sendable () throws -> Void = {}
  /// When the coordinator started, if new replicas of global tables get recovery.
  package var coversReplicasSinceMs: UInt64?
  /// Opens a sealed user, role or key, and gives its policies. Nil without authentication.
  let policiesOfRecord: (@Sendable (CatalogRecord) -> [String]?)?

  package init(store: (any ObjectStore)? = nil, policiesOfRecord: (@Sendable (CatalogRecord) -> [String]?)? = nil) {
    self.store = store
    self.policiesOfRecord = policiesOfRecord
  }

  /// The jobs that restore tables, give replicas recovery and remove expired objects.
  ///
  /// - Parameter others: the other kinds of the coordinator. What their jobs read does not expire.
  /// - Parameter reopen: opens the archive without the keys that this process remembers.
  package func jobKinds(beside others: [any JobKind], reopen: @escaping @Sendable () -> (any ObjectStore)?)
    -> [any JobKind]
  {
    guard let store else { return [] }
    let restore = RestoreJob(archive: Archive(store)) { Archive(reopen() ?? store) }
    var kinds: [any JobKind] = [restore, ExpiryJob(archive: Archive(store), readers: others + [restore])]
    if let sinceMs = coversReplicasSinceMs {
      kinds.append(ReplicaRecoveryJob(archive: Archive(store), startedAtMs: sinceMs))
    }
    return kinds
  }

  var hasArchive: Bool { store != nil }

  package func archive() throws(APIError) -> Archive {
    guard let store else {
      throw .validation(
        "Backups need a place to be stored. Set `archive` in the settings of every node and coordinator of the region.")
    }
    return Archive(store)
  }

  package func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    switch exchange.operation {
    case .updateContinuousBackups: try ContinuousBackups.update(body, self, exchange)
    case .describeContinuousBackups: try ContinuousBackups.describe(body, self, exchange)
    case .createBackup: try CreateBackup.run(body, self, exchange)
    case .describeBackup: try DescribeBackup.run(body, exchange)
    case .deleteBackup: try DeleteBackup.run(body, self, exchange)
    case .listBackups: try ListBackups.run(body, exchange)
    case .restoreTableFromBackup: try RestoreFromBackup.run(body, self, exchange)
    case .restoreTableToPointInTime: try RestoreToPointInTime.run(body, self, exchange)
    case .describeRestore: try DescribeRestore.run(body, exchange)
    case .awaitArchive: try AwaitArchive.run(body, self, exchange)
    case .listArchivedTables: try RegionRecovery.list(body, self, exchange)
    case .adoptBackups: try RegionRecovery.adoptBackups(self, exchange)
    case .restoreArchivedUsers: try RestoreArchivedUsers.run(self, exchange)
    case .restoreArchivedTable: try RegionRecovery.restore(body, self, exchange)
    default: fatalError("\(exchange.operation) is no operation on backups.")
    }
  }
}

extension Exchange {
  /// Uses the archive on a thread, then goes on with the result on the loop. A fault answers the request.
  package func offLoop<Value: Sendable>(
    _ work: @escaping @Sendable () throws -> Value, then next: @escaping (Value) -> Void
  ) {
    guard let loop: any EventLoop = MultiThreadedEventLoopGroup.currentEventLoop else {
      fatalError("An operation runs outside its loop.")
    }
    NIOThreadPool.singleton.runIfActive(eventLoop: loop, work).assumeIsolated().whenComplete { [self] result in
      switch result {
      case .success(let value): next(value)
      case .failure(let refusal as APIError): fail(refusal)
      case .failure(let error):
        let mayPass: Bool = (error as? ArchiveError).map { $0.kind == .unavailable } ?? true
        fail(APIError(mayPass ? .serviceUnavailable : .validation, "The archive cannot be used: \(error)"))
      }
    }
  }

  /// What the nodes have stored of a table. `body` gets nil if nothing can be restored yet.
  package func askArchive(
    _ table: Table, wait: ArchiveWait, _ body: @escaping (Result<ArchivePeriod?, APIError>) -> Void
  ) {
    service.target.submit(.procedure(AskArchive(table: table.id, wait: wait))) { outcome in
      switch outcome {
      case .archive(let period): body(.success(period))
      case .failed(let failure): body(.failure(APIError(failure)))
      default: fatalError("A question to the archiver ended with the outcome of another call.")
      }
    }
  }
}

extension APIError {
  package static func missingForBackups(_ table: String) -> APIError {
    APIError(.tableNotFound, "Table not found: \(table)")
  }

  /// The opening that the service's texts about backups share.
  package static func invalidRequest(_ text: String) -> APIError { .validation("Invalid Request: \(text)") }

  static func busy(_ table: Table) -> APIError {
    APIError(.tableInUse, "Table is being \(table.status == .deleting ? "deleted" : "created"): \(table.name)")
  }
}
