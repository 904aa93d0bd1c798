internal import Archive
package import Backups
package import DataAPI
package import Environment
package import Jobs
package import Logging
package import ObjectStores

/// Exports, imports and bulk puts: their operations and their jobs.
package struct TransferService: Sendable {
  let buckets: Buckets?
  private let store: (any ObjectStore)?
  /// The shortest period of an incremental export.
  let exportPeriodMsMin: Int64

  /// - Parameter store: the region's archive.
  package init(buckets: Buckets? = nil, store: (any ObjectStore)? = nil, exportPeriodMsMin: Int = 0) {
    self.buckets = buckets
    self.store = store
    self.exportPeriodMsMin = Int64(exportPeriodMsMin)
  }

  package func jobKinds(logger: Logger) -> [any JobKind] {
    guard let buckets else { return [] }
    let kinds: [any JobKind] = [ImportJob(buckets: buckets, logger: logger), BulkPutJob(buckets: buckets)]
    guard let store else { return kinds }
    return kinds + [ExportJob(buckets: buckets, archive: Archive(store))]
  }

  /// Refuses a request that this coordinator's buckets cannot serve.
  func check(_ location: S3Location) throws(APIError) {
    guard let buckets else {
      throw .validation(
        "Exports and imports need a place for buckets. Set `buckets` in the settings of every coordinator.")
    }
    if buckets.isFolder, let algorithm = location.algorithm {
      throw .invalidRequest(
        "S3SseAlgorithm \(algorithm) needs an S3 endpoint, but the setting `buckets` names a folder. "
          + "Leave it out to write files that are not encrypted")
    }
  }

  package func run(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange) throws(APIError)
  {
    switch exchange.operation {
    case .exportTableToPointInTime: try ExportTable.run(body, self, backups, exchange)
    case .describeExport: try ExportDescription.describe(body, self, exchange)
    case .listExports: try ExportDescription.list(body, exchange)
    case .importTable: try ImportTable.run(body, self, exchange)
    case .describeImport: try ImportDescription.describe(body, exchange)
    case .listImports: try ImportDescription.list(body, exchange)
    case .startBulkPutItems: try BulkOperations.start(body, self, exchange)
    case .describeBulkOperation: try BulkOperations.describe(body, exchange)
    case .listBulkOperations: try BulkOperations.list(body, exchange)
    case .cancelBulkOperation: try BulkOperations.cancel(body, exchange)
    default: fatalError("\(exchange.operation) is no export, import or bulk operation.")
    }
  }
}
