package import DocumentKit
package import ObjectStores
internal import WebService

/// What a client asks of a job. Its token decides the id.
package protocol JobRequest: Equatable {
  var id: String { get }
  var datastore: String { get }
  /// The input, if the job has one, and then the output.
  var folders: [JobFolder] { get }
}

/// A job that a ``JobQueue`` runs.
package protocol QueuedJob: Codable, Sendable {
  associatedtype Request: JobRequest

  static var queue: Shelf<JobTicket> { get }
  /// By id.
  static func all(in datastore: String) -> Shelf<Self>

  var request: Request { get }
  /// Its name in ``queue``.
  var ticket: String { get }
}

extension QueuedJob {
  /// Stores and queues the job, and returns it. A repeated request gets the stored job instead, without any check of
  /// its datastore and buckets.
  ///
  /// - Parameter own: the bucket of the service.
  package func submit(
    to catalogue: DocumentCatalogue, beside own: S3Bucket, requireDatastore: () async throws -> Void
  ) async throws -> Self {
    let jobs = Self.all(in: request.datastore)
    var known: Self?
    try await DocumentCatalogue.retrying {
      known = try await catalogue.get(request.id, in: jobs)?.value
      if known != nil { return true }
      try await requireDatastore()
      for folder in request.folders { try await folder.requireBucket(beside: own) }
      return try await catalogue.commit([
        jobs.row(request.id, self).replacing(nil),
        Self.queue.row(ticket, JobTicket(datastore: request.datastore)).replacing(nil),
      ])
    }
    guard let known else { return self }
    guard known.request == request else { throw WebError.reusedToken }
    return known
  }
}
