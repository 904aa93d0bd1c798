internal import ImageKit
internal import ImageStore
internal import Logging
internal import Streams
internal import Telemetry

/// Makes the report for a request. It is never stored, so no report is older than a loss or a restore.
struct CommitmentJudge: Sendable {
  let proof: InstanceProof
  private let archive: ArchiveProof
  private let logger: Logger
  private let confirmed: Counter
  private let failed: Counter

  init(_ images: Images, service: ServiceConnection, registry: inout MetricRegistry, logger: Logger) {
    let counters = ["confirmed", "failed"].map {
      registry.counter(
        "gantry_imaging_committed_instances_total", help: "Instances in the reports of storage commitment.",
        labels: [("outcome", $0)])
    }
    proof = InstanceProof(images, datastore: ImagingSettings.defaultDatastore)
    archive = ArchiveProof(service: service, table: images.settings.table)
    self.logger = logger
    confirmed = counters[0]
    failed = counters[1]
  }

  /// Throws if the storage does not answer.
  func report(on request: CommitmentRequest, to title: String) async throws -> [String] {
    var failures: [InstanceProof.Failure?] = []
    for reference in request.references {
      failures.append(try await proof.failure(of: reference.uid, classUID: reference.classUID, for: title))
    }
    // The archive is asked last, so that its answer covers all that the proofs have read.
    do { if failures.contains(nil) { try await archive.wait() } } catch {
      logger.warning("a commitment was refused", metadata: ["aeTitle": "\(title)", "reason": "\(error)"])
      failures = failures.map { $0 ?? .unusable }
    }
    return counted(request, failures)
  }

  /// Confirms nothing.
  func failure(of request: CommitmentRequest) -> [String] {
    counted(request, request.references.map { _ in .unusable })
  }

  private func counted(_ request: CommitmentRequest, _ failures: [InstanceProof.Failure?]) -> [String] {
    for failure in failures { (failure == nil ? confirmed : failed).add() }
    return request.report(failures)
  }
}
