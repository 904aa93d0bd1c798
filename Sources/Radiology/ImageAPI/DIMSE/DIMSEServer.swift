internal import ImageKit
internal import Logging
internal import OS
internal import ServiceKit
internal import Settings
internal import TLS

/// Serves the DICOM port. `gantry-dicom` speaks the protocol, and asks here before each answer.
struct DIMSEServer: Sendable {
  /// For senders that have not yet said who they are, or that are told to try later.
  private static let spareConnections = 32

  private let desk: DIMSEDesk
  private let logger: Logger
  private let receivers: DIMSEReceivers
  private let connections: DIMSEPlaces
  private let associations: DIMSEPlaces

  init(_ desk: DIMSEDesk, logger: Logger) throws {
    let (web, port) = (desk.settings.web, desk.settings.dicom)
    (self.desk, self.logger, receivers) = (desk, logger, DIMSEReceivers(desk.settings))
    connections = DIMSEPlaces(port.associationsMax + Self.spareConnections)
    associations = DIMSEPlaces(port.associationsMax)
    if let certificate = web.certificate {
      // Wrong files must stop the start, and not the first sender.
      _ = try ServerTLS(
        certificate: certificate, key: web.key ?? certificate, clientAuthorities: port.clientAuthorities)
    } else if desk.needsProtection {
      throw CommandError(
        "other machines can reach \(port.address) ('dicom'); set 'certificate' or 'insecureListen' in --config FILE")
    }
    if !port.address.isLoopback, web.insecureListen { logger.warning("insecureListen lets C-STORE go unprotected") }
  }

  /// Returns `host:port`, and serves until the process ends.
  func start() throws -> String {
    let listener = try DIMSEListener(on: desk.settings.dicom.address)
    listener.start(take)
    return listener.address.description
  }

  private func take(_ socket: Int32, from address: String) {
    let refusal = desk.checksUser ? DIMSEListener.peer(of: socket).refusal : nil
    let association = DIMSEAssociation(
      from: address, otherUserRefusal: refusal, desk: desk, places: associations, logger: logger)
    guard connections.take() else { return association.log(fault: "too many connections are open") }
    let receiver = Result { try receivers.hand(over: socket) }
    Task {
      var association = association
      do {
        try await association.serve(by: receiver.get())
        try receivers.keep(receiver.get())
      } catch {
        association.log(fault: error is DICOMProcess.Broken ? "gantry-dicom has crashed" : "\(error)")
      }
      connections.giveBack()
    }
  }
}
