internal import Client
internal import Dates
internal import DocumentKit
internal import DocumentStore
internal import Environment
internal import HTTPTypes
internal import HummingbirdCore
internal import Logging
internal import NIOCore
internal import OS
internal import Telemetry

/// The way of every request: read its head, pass the gate, serve it, and answer.
struct S3Responder: Sendable {
  private let documents: Documents
  private let gate: DocumentGate
  private let logger: Logger
  private let requests: [String: Counter]
  private let failures: Counter

  init(_ documents: Documents, _ gate: DocumentGate, registry: inout MetricRegistry, logger: Logger) {
    (self.documents, self.gate, self.logger) = (documents, gate, logger)
    requests = S3Operation.all.reduce(into: [:]) {
      $0[$1.name] = registry.counter(
        "gantry_documents_requests_total", help: "Requests to the S3 API.", labels: [("operation", $1.name)])
    }
    failures = registry.counter(
      "gantry_documents_failures_total", help: "Requests that a tier or the catalogue failed.")
  }

  func respond(to received: Request, by writer: consuming ResponseWriter, on channel: any Channel) async throws {
    let (id, settings) = (DocumentContent.newID(), documents.settings)
    var holdsBodyBack = received.headers[.expect]?.lowercased() == "100-continue"
    var answer: S3Answer
    do {
      let request = try S3Request(received.head, hosts: settings.allowedHosts)
      let operation = try S3Operation(request)
      requests[operation.name]?.add()
      let pass = try await gate.admit(request, operation, on: channel)
      try S3Operation.checkWishes(of: request, isEncrypted: settings.encryption != nil)
      if holdsBodyBack { try await writer.writeInformationalHead(.init(status: .continue)) }
      holdsBodyBack = false
      answer = try await operation.serve(
        S3Call(request: request, body: received.body, pass: pass, documents: documents))
    } catch {
      answer = S3Answer(refusal(for: error, id: id))
    }
    (answer.headers["x-amz-request-id"], answer.headers["date"]) = (id, CalendarTime(ms: EpochTime.nowMs).httpDate)
    // The next request would be taken for the missing body.
    if holdsBodyBack { answer.headers["connection"] = "close" }
    do {
      try await answer.send(by: writer, hasBody: received.method != .head)
    } catch let error as ObjectStoreError {
      throw refusal(for: error, id: id)
    }
  }

  private func refusal(for error: any Error, id: String) -> S3Error {
    if let known = error as? S3Error ?? (error as? DocumentFault).map(S3Error.init) { return known }
    failures.add()
    logger.warning("a request failed", metadata: ["request": "\(id)", "reason": "\(error)"])
    let advice = "The service's log has the cause under \(id)."
    return error is CallError
      ? S3Error(503, "ServiceUnavailable", "The catalogue failed, so the outcome of a write is unknown. \(advice)")
      : S3Error(500, "InternalError", "The stored data could not be read or written. \(advice)")
  }
}
