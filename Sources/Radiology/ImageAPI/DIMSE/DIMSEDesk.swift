internal import ImageKit
internal import ImageStore
internal import ServiceKit
internal import Settings
internal import WebService

/// Checks the senders of the DICOM port, and does what they ask.
struct DIMSEDesk: Sendable {
  typealias Outcome = (dicomStatus: Int, cause: String)

  private static let success: Outcome = (0, "")
  private static let stranger = WebError.denied(
    "The device is not among 'senders', and its user identity is no access key and secret of the cluster.")

  let settings: ImagingSettings
  let ingest: ImageIngest
  let gate: ServiceGate
  let access: ImageAccess

  var needsProtection: Bool { !settings.dicom.address.isLoopback && !settings.web.insecureListen }

  /// - Parameter accessKey: empty if the sender gave none.
  func admit(title: String, accessKey: String, secret: String, from address: String) async throws -> ServiceCaller {
    let (port, isSecure) = (settings.dicom, settings.web.certificate != nil)
    if port.senders.contains(where: { $0.matches(title: title, address: address) }) {
      let sender = ServiceCaller(sender: title, address: address, isSecure: isSecure)
      return try await gate.perform("Associate", as: sender) { _ in sender }
    }
    let caller =
      accessKey.isEmpty
      ? ServiceCaller(address: address, isSecure: isSecure)
      : gate.caller(accessKey: accessKey, secret: secret, address: address, isSecure: isSecure)
    // A cluster without users takes any key, so a key alone proves nothing.
    let needsUser = !port.senders.isEmpty || (needsProtection && port.clientAuthorities == nil)
    do {
      try await gate.perform("Associate", as: caller) { if needsUser, $0.principal == nil { throw Self.stranger } }
    } catch let error as WebError where error.status == 403 {
      throw Self.stranger
    }
    return caller
  }

  func echo(as caller: ServiceCaller) async throws -> Outcome {
    try await gate.perform("CEcho", as: caller) { _ in Self.success }
  }

  /// Returns when the instance is durable.
  ///
  /// - Parameter file: empty if it was too large.
  func store(_ file: [UInt8], classUID: String, uid: String, as caller: ServiceCaller) async throws -> Outcome {
    var refusal: ImageRefusal?
    do {
      return try await gate.perform("CStore", as: caller) { pass in
        do { return try await store(file, classUID: classUID, uid: uid, pass) } catch let error as ImageRefusal {
          // The audit trail must show it as the sender's fault.
          refusal = error
          throw WebError.invalid(error.description)
        }
      }
    } catch {
      throw refusal ?? error
    }
  }

  private nonisolated(nonsending) func store(_ file: [UInt8], classUID: String, uid: String, _ pass: ServicePass)
    async throws -> Outcome
  {
    let datastore = ImagingSettings.defaultDatastore
    try await pass.require(access.to("StoreDICOM", datastore: datastore))
    guard !file.isEmpty else { throw ingest.counted(.tooLarge(bytesMax: settings.instanceBytesMax)) }
    let instance = try await ingest.read(file)
    try await pass.require(access.to("StoreDICOM", datastore: datastore, patient: instance.attributes))
    guard instance.classUID == classUID, instance.uid == uid else {
      let keyword = instance.uid == uid ? "SOPClassUID" : "SOPInstanceUID"
      throw ingest.counted(ImageRefusal(.conflict, "the command and the data set differ in \(keyword)"))
    }
    try await ingest.store(instance, in: datastore)
    return instance.warning ?? Self.success
  }
}
