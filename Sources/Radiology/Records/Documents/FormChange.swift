internal import HL7

/// What a message does to one form: it files, signs, replaces or withdraws it.
struct FormChange {
  /// A ``DocumentKind``, or the word that another application gave an earlier form.
  var kind: String
  var order: String?
  private let change: ChartChange
  private let segments: [HL7Segment]
  private let event: DocumentEvent?
  /// Tells the form from the patient's others: by TXA-12, or else by its order and OBX-3.
  private let key: String
  private let replacedKey: String?

  init(
    _ change: ChartChange, _ segments: [HL7Segment], kind: DocumentKind, order: String? = nil, header: HL7Segment? = nil
  ) {
    self.change = change
    self.segments = segments
    self.kind = kind.rawValue
    self.order = order
    let event = header.map { DocumentEvent(event: change.event, header: $0) }
    func digest(_ number: String) -> String { RecordKey.digest([change.envelope.sender, number]) }
    let key = digest(event?.number ?? "\(order ?? "")|\(segments.first?[3][1].text ?? "")")
    let isEdit = ["T04", "T07", "T08"].contains(event?.event) || segments.contains { $0[11].text == "C" }
    replacedKey = event?.isReplacement == true ? event?.parent.map(digest) ?? key : isEdit ? key : nil
    self.event = event
    self.key = key
  }

  /// It comes from `gantry hl7 consent`. There, one file is a form of its own for each order.
  var isScan: Bool { event?.header[2][3].text == HL7Codes.ownSystem && change.envelope.sender.hasPrefix("SCAN@") }

  private var field: HL7Value { event?.header[12] ?? segments[0][5] }

  private var status: DocumentStatus {
    let isUnfinished = ["DI", "IN", "IP", "PA"].contains(event?.header[17].text)
    return isUnfinished || segments.contains { ["P", "R"].contains($0[11].text) } ? .preliminary : .current
  }

  func concerns(_ document: ChartDocument) -> Bool { [key, replacedKey ?? key].contains(document.formKey) }

  func apply(to patient: Patient) async throws {
    try check(patient)
    let known = try await change.documents(of: patient.patientID)
    let own = known.filter { $0.formKey == key && (!isScan || order == nil || $0.orderId == order) }
    let withdraws = event?.isWithdrawal == true || segments.contains { ObservationSegment(segment: $0).isWithdrawn }
    let enclosures = event?.isWithdrawal == true ? [] : try change.enclosures(in: segments)
    if withdraws || event?.event == "T03" {
      if own.isEmpty { throw field.fault(.unknownKey, "the patient has no such form; send the form first") }
      try await mark(own, withdraws ? .withdrawn : status)
    } else if enclosures.isEmpty {
      throw field.fault(.missingField, "the form has no data; send it in an OBX of the type ED")
    }
    var filed: [RecordKey] = []
    for enclosure in enclosures { filed.append(try await file(enclosure, of: patient, beside: known)) }
    guard let replacedKey else { return }
    try await mark(known.filter { $0.formKey == replacedKey && !filed.contains($0.key) }, .superseded)
  }

  /// A form has no notice that could carry a doubt, and people type its patient's number.
  private func check(_ patient: Patient) throws {
    let number = change.message["PID"][3]
    if patient.isNew, patient.lastName == "" {
      throw number.fault(.unknownKey, "no patient has this number; check it and its authority")
    }
    if change.otherPerson != nil {
      throw number.fault(.duplicateKey, "this number's patient has another name or date of birth; review it")
    }
  }

  private func file(_ enclosure: Enclosure, of patient: Patient, beside known: [ChartDocument]) async throws
    -> RecordKey
  {
    let owner = isScan ? key + (order ?? "") : key
    let document = try await change.file(enclosure, kind: kind, owner: owner, of: patient.patientID)
    // Interface engines send old messages again with a new time. That must not bring a consent back.
    guard document.documentStatus?.isValid == true else {
      throw field.fault(.duplicateKey, "this form was withdrawn or replaced; send a new one")
    }
    let isReplaced = known.contains {
      $0.key != document.key && $0.replacesForm == key
        && ($0.formKey != key || $0.timeMs(of: \.documentStatus) > change.time.ms)
    }
    let isWithdrawn =
      !isScan
      && known.contains {
        $0.formKey == key && $0.documentStatus == .withdrawn && $0.timeMs(of: \.documentStatus) > change.time.ms
      }
    document.formKey = key
    document.replacesForm = replacedKey ?? document.replacesForm
    document.orderId = order ?? document.orderId
    try await mark([document], isWithdrawn ? .withdrawn : isReplaced ? .superseded : status)
    return document.key
  }

  private func mark(_ documents: [ChartDocument], _ status: DocumentStatus) async throws {
    for document in documents where document.documentStatus?.isValid == true {
      // A withdrawal, and a replacement under a new number, count whenever they come.
      let isFinal = status == .withdrawn || document.formKey != key
      let ms = max(change.time.ms, isFinal ? document.timeMs(of: \.documentStatus) : 0)
      ChartDocument(try await change.set.item(document.key)).set(\.documentStatus, to: status, asOf: ms)
    }
  }
}
