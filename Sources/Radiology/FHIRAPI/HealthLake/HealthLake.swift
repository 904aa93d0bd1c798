internal import DatastoreKit
internal import DocumentKit
internal import FHIRDepartment
internal import FHIRStore
internal import NIOPosix
internal import StoreSupport
internal import WebService

/// The operations of botocore's model `healthlake`, and the work that follows them.
struct HealthLake: Sendable {
  /// On one server.
  private static let runningJobsMax = 2
  private static let unserved = [
    ("UpdateFHIRDatastore", "Export the datastore, and import it into a new one."),
    ("RestoreFHIRDatastore", "Restore the service's table, or import an export."),
  ]

  let stores: ResourceStores
  let gate: ServiceGate
  let access: FHIRAccess
  let files: ChartFiles
  /// They read the files of imports.
  let threads = NIOThreadPool(numberOfThreads: runningJobsMax)

  var datastores: FHIRDatastores { FHIRDatastores(stores) }

  var routes: [WebRoute] {
    let refusals = Self.unserved.map { name, advice in
      WebRoute(target: "HealthLake.\(name)") { _ in throw WebError.invalid("Gantry does not serve \(name). \(advice)") }
    }
    return FHIRDatastoreCalls(lake: self).routes + FHIRTagCalls(lake: self).routes
      + FHIRJob.Kind.allCases.flatMap { FHIRJobCalls(lake: self, kind: $0).routes } + refusals
  }

  func run(in chores: Chores) async throws {
    threads.start()
    defer { threads.shutdownGracefully { _ in } }
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await DatastoreUpkeep(stores: stores).run(in: chores) }
      for worker in 1...Self.runningJobsMax {
        let queue = JobQueue(FHIRJob.queue, in: stores.catalogue, isOrdered: true) {
          try await FHIRJobRun(ticket: $0, datastore: $1, lake: self)?.finish() ?? .ended
        }
        group.addTask { try await queue.run(in: chores, trouble: "a job of worker \(worker) waits") }
      }
    }
  }
}
