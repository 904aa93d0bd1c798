internal import ImageKit
internal import ImageStore
internal import ServiceKit
internal import Settings
internal import WebService

/// Checks the senders of the DICOM port, and does what they ask.
struct DIMSEDesk: Sendable {
  private static let noSuchAction = 0x0123
  private static let stranger = WebError.denied(
    "The device is not among 'senders', and its user identity is no access key and secret of the cluster.")

  let settings: ImagingSettings
  let ingest: ImageIngest
  let gate: ServiceGate
  let access: ImageAccess
  /// Nil without the department's table.
  let worklist: WorklistDesk?
  let judge: CommitmentJudge
  let reports: CommitmentQueue
  let counters: DIMSECounters

  var needsProtection: Bool { !settings.dicom.address.isLoopback && !settings.web.insecureListen }

  /// Whether other users of this machine need a key. Any of them could send the title of a listed sender.
  var checksUser: Bool {
    settings.web.localUsers.closes(settings.dicom.address) && settings.dicom.clientAuthorities == nil
  }

  /// - Parameter accessKey: empty if the sender gave none.
  /// - Parameter otherUserRefusal: if set, only a user's key admits the sender.
  func admit(
    title: String, calling calledTitle: String, accessKey: String, secret: String, from address: String,
    otherUserRefusal: String?
  ) async throws -> DIMSEPeer {
    let (port, isSecure) = (settings.dicom, settings.web.certificate != nil)
    let entries = port.senders.filter { $0.matches(title: title, address: address) }
    if !entries.isEmpty, otherUserRefusal == nil {
      let sender = ServiceCaller(sender: title, address: address, isSecure: isSecure)
      try await gate.perform("Associate", as: sender) { _ in }
      return DIMSEPeer(
        caller: sender, title: title, calledTitle: calledTitle, mayUseWorklist: entries.contains(where: \.usesWorklist))
    }
    let caller =
      accessKey.isEmpty
      ? ServiceCaller(address: address, isSecure: isSecure)
      : gate.caller(accessKey: accessKey, secret: secret, address: address, isSecure: isSecure)
    // A cluster without users takes any key, so a key alone proves nothing.
    let needsUser = !port.senders.isEmpty || (needsProtection && port.clientAuthorities == nil)
    do {
      let isUser = try await gate.perform("Associate", as: caller) { pass in
        if needsUser || otherUserRefusal != nil, pass.principal == nil { throw Self.stranger }
        return pass.principal != nil
      }
      // A site that lets a whole network store has not thereby let it read its patients.
      return DIMSEPeer(
        caller: caller, title: title, calledTitle: calledTitle, mayUseWorklist: isUser || port.address.isLoopback)
    } catch let error as WebError where error.status == 403 {
      throw otherUserRefusal.map { WebError.denied($0) } ?? Self.stranger
    }
  }

  func echo(as peer: DIMSEPeer) async throws -> DIMSEAnswer {
    try await perform(.echo, as: peer) { _ in DIMSEAnswer() }
  }

  /// Returns when the instance is durable.
  ///
  /// - Parameter file: empty if it was too large.
  func store(_ file: [UInt8], classUID: String, uid: String, as peer: DIMSEPeer) async throws -> DIMSEAnswer {
    try await perform(.store, as: peer) { pass in
      do { return try await store(file, classUID: classUID, uid: uid, pass) } catch let refusal as ImageRefusal {
        if refusal.kind == .conflict { try await judge.proof.noteRefusal(of: uid, from: peer.title) }
        throw DIMSERefusal(refusal.dicomStatus, refusal.description)
      }
    }
  }

  /// - Parameter command: C-FIND, N-CREATE or N-SET.
  func serve(_ command: DIMSECommand, uid: String, json: [UInt8], as peer: DIMSEPeer) async throws -> DIMSEAnswer {
    try await perform(command, as: peer) { pass in
      guard let worklist, peer.mayUseWorklist else {
        throw WebError.denied("The device needs an entry in 'senders' with 'worklist: true'.")
      }
      return switch command {
      case .create: try await worklist.create(uid, json, pass)
      case .set: try await worklist.set(uid, json, pass)
      default: try await worklist.find(json, from: peer.title, pass)
      }
    }
  }

  /// Whoever may store may ask for commitment.
  ///
  /// - Returns: the request, if its report must go over the same association.
  func commit(action: String, json: [UInt8], as peer: DIMSEPeer) async throws -> CommitmentRequest? {
    try await perform(.action, as: peer) { pass in
      try await pass.require(access.to("StoreDICOM", datastore: ImagingSettings.defaultDatastore))
      guard action == "1" else { throw DIMSERefusal(Self.noSuchAction, "the action type of storage commitment is 1") }
      let request = try CommitmentRequest(json: json)
      guard reports.serves(peer) else { return request }
      try await reports.add(request, of: peer)
      return nil
    }
  }

  private nonisolated(nonsending) func perform<Value>(
    _ command: DIMSECommand, as peer: DIMSEPeer, work: nonisolated(nonsending) (ServicePass) async throws -> Value
  ) async throws -> Value {
    var refusal: DIMSERefusal?
    do {
      return try await gate.perform(command.operation, as: peer.caller) { pass in
        do { return try await work(pass) } catch let error as DIMSERefusal {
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
    async throws -> DIMSEAnswer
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
    return instance.warning.map { DIMSEAnswer($0.dicomStatus, $0.cause) } ?? DIMSEAnswer()
  }
}
