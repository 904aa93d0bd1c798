internal import Client
internal import ImageKit
internal import OS
package import ObjectStores
internal import Synchronization
package import TimeZones

/// Has `gantry-dicom` build made-up files, and stores them by STOW-RS.
package final class SyntheticScanner: Sendable {
  /// The service will never take this instance.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  package static let signingName = "medical-imaging"
  private static let fileBytesMax = 1 << 20

  package let client: S3Client
  private let zone: TimeZoneRules
  private let maker = Mutex<DICOMProcess?>(nil)

  package init(_ client: S3Client, zone: TimeZoneRules? = nil) throws {
    _ = try DICOMProgram.path()
    self.client = client
    self.zone = zone ?? .utc
  }

  /// - Parameter authorities: a PEM file; nil: the usual ones.
  package convenience init(endpoint: String, region: String, authorities: String?, zone: TimeZoneRules?) throws {
    let http = authorities.map { HTTPClient(authorities: $0) } ?? HTTPClient()
    try self.init(S3Client(endpoint: endpoint, region: region, signingName: Self.signingName, http: http), zone: zone)
  }

  package func send(_ study: SyntheticStudy) async throws {
    var study = study
    study.zone = zone
    for instance in study.instances { try await send(instance) }
  }

  /// Tries once, and returns if the instance is acknowledged.
  package func send(_ instance: SyntheticInstance) async throws {
    let file = try await BackgroundThread.run { try self.file(of: instance) }
    let request = HTTPRequest("POST", "/studies", headers: [("Content-Type", "application/dicom")], body: file)
    let status = try await client.send(request).status
    guard status != 200 else { return }
    let reason = "the imaging service answered a made-up instance with HTTP \(status)"
    if status == 409 { throw Refusal(description: "\(reason); try another --seed") }
    throw GatewayFailure("\(reason); check its address, its log and the access key")
  }

  /// Sends each study until it is stored or refused.
  func play(_ studies: AsyncStream<SyntheticStudy>, trouble: (String) -> Void) async throws {
    for await study in studies {
      for attempt in 1... {
        do {
          try await send(study)
          break
        } catch {
          if attempt == 1 || error is Refusal { trouble("\(error)") }
          if error is Refusal { break }
        }
        try await TaskTimer.sleep(for: SenderLimits.studyRetryDelay)
      }
    }
  }

  private func file(of instance: SyntheticInstance) throws -> [UInt8] {
    try maker.withLock { kept in
      let maker = try kept.take() ?? DICOMProcess(["make"], timeoutSeconds: 30)
      do {
        try maker.send([Array(instance.attributes.joined(separator: "\n").utf8), instance.pixels])
        let file = try maker.receive(partBytesMax: Self.fileBytesMax)[0]
        kept = maker
        return file
      } catch { throw GatewayFailure("gantry-dicom made no file; run it to see whether it lacks a library") }
    }
  }
}
