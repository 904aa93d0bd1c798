internal import HL7
package import Items

/// One line of the ``DoubtList``.
package struct DoubtEntry: Sendable {
  package enum Source: String, Sendable {
    case chart, message, conflict
    /// Also doubtful series, and steps.
    case study
  }

  /// Something that only some entries have, such as the sender.
  package struct Fact: Sendable {
    package let name: String
    package let value: String
  }

  package let id: String
  package let source: Source
  package let kind: String
  /// In ISO 8601.
  package let since: String
  package let explanation: String
  package private(set) var detail: String?
  /// The record number.
  package private(set) var patient: String?
  package private(set) var name: String?
  package private(set) var order: String?
  package private(set) var facts: [Fact] = []
  /// Of the item that it was read from.
  let key: RecordKey
  /// Where a kept message's documents belong.
  private(set) var bucket: String?

  /// Whether an entry can have this kind.
  package static func isKind(_ word: String) -> Bool {
    [KeptMessage.kind, IdentityConflict.kind].contains(word) || DoubtKind(rawValue: word) != nil
      || ReviewReason(rawValue: word) != nil
  }

  /// A few words for a table.
  package var title: String {
    source == .message ? detail ?? explanation : String(explanation.prefix { $0 != "." })
  }

  package var commands: DoubtCommands { DoubtCommands(source, id: id, kind: chartKind, fault: detail, bucket: bucket) }

  /// What a sender must do if the chart is wrong.
  package var correction: String? { chartKind?.correction }

  /// Whether `gantry doubts apply` can do something about it.
  package var hasRemedy: Bool { chartKind?.remedy != nil }

  private var chartKind: DoubtKind? { source == .chart ? DoubtKind(rawValue: kind) : nil }

  package var json: JSONValue {
    .members([
      "id": .text(id), "source": .text(source.rawValue), "kind": .text(kind), "since": .text(since),
      "patient": .text(patient), "name": .text(name), "order": .text(order), "explanation": .text(explanation),
      "detail": .text(detail),
    ])
  }

  private mutating func describe(_ person: Entity<some PersonSchema>) {
    patient = person.printed(\.recordNumber) ?? Patient(person.item).mrn
    name = Self.name(person.printed(\.lastName), person.printed(\.firstName))
    add(["dateOfBirth": person.dateOfBirth, "assigningAuthority": person.assigningAuthority])
  }

  private mutating func describeMessage(of item: Entity<some MessageSchema>) {
    add(["sender": item.sender, "controlId": item.controlId, "event": item.event])
  }

  private mutating func add(_ more: KeyValuePairs<String, String?>) {
    for case (let name, let value?) in more where !value.isEmpty { facts.append(Fact(name: name, value: value)) }
  }

  private static func name(_ last: String?, _ first: String?) -> String? {
    let parts = [last, first].compactMap(\.self).filter { !$0.isEmpty }
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }
}

extension DoubtEntry {
  init(_ doubt: Doubt, of profile: Patient, about order: Order?) {
    self.init(
      id: doubt.id, source: .chart, kind: doubt.text(\.doubtKind) ?? "",
      since: String((doubt.listPlace ?? doubt.createdAt ?? "").prefix { $0 != "#" }),
      explanation: doubt.explanation ?? "", detail: doubt.doubtDetail, key: doubt.key)
    describe(profile)
    add(["patientId": profile.patientID])
    if let order {
      self.order = [order.accessionNumber, order.fillerNumber, order.placerNumber].compactMap(\.self).first ?? order.id
      add(["procedureCode": order.procedureCode, "procedureDescription": order.procedureDescription])
      add(["orderStatus": order.text(\.orderStatus)])
    }
    describeMessage(of: doubt)
  }

  /// Patient and order are what the message says, if it can be read. No chart has confirmed them.
  init(_ kept: KeptItem) {
    self.init(
      id: kept.key.sort, source: .message, kind: KeptMessage.kind, since: kept.receivedAt ?? "",
      explanation: "Message refused. Nothing of it is in a chart.", detail: kept.fault, key: kept.key,
      bucket: kept.bucket)
    describeMessage(of: kept)
    guard let message = try? HL7Message(kept.rawMessage?.bytes ?? [], characterSet: nil) else { return }
    let person = message["PID"]
    patient = person[3][1].text
    name = Self.name(person[5][1, 1].text, person[5][2].text)
    let request = message["OBR"]
    let control = message["ORC"]
    order = [request[18], request[3], control[3], request[2], control[2]].compactMap { $0[1].text }.first
  }

  init(_ conflict: ConflictItem, of profile: Patient, and other: Patient) {
    let words = [other.recordNumber ?? other.mrn, Self.name(other.lastName, other.firstName), other.dateOfBirth]
    self.init(
      id: conflict.key.sort, source: .conflict, kind: IdentityConflict.kind, since: conflict.receivedAt ?? "",
      explanation: "Two patients share an identifier. If they are one person, have the sender merge them with an A40.",
      detail: "The other patient: " + words.compactMap(\.self).joined(separator: " "), key: conflict.key)
    describe(profile)
    add(["patientId": profile.patientID, "otherPatientId": other.patientID])
    describeMessage(of: conflict)
  }

  /// Patient and order are what the images say.
  init(_ review: ReviewEntry) {
    self.init(
      id: review.studyId ?? "", source: .study, kind: review.text(\.reviewReason) ?? "", since: review.createdAt ?? "",
      explanation: review.explanation ?? "", detail: review.studyDescription, order: review.accessionNumber,
      key: review.key)
    describe(review)
    add(["studyDate": review.studyDate, "modalities": review.modalities, "dicomStudyUid": review.dicomStudyUid])
    add(["seriesCount": review.printed(\.seriesCount), "instanceCount": review.printed(\.instanceCount)])
    add(["seriesUids": review.seriesUids])
  }
}
