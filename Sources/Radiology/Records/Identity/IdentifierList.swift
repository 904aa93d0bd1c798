internal import HL7

/// The identifiers of PID-3 or MRG-1 that may lead to a patient.
struct IdentifierList {
  /// National numbers, and a common local word for a record number.
  private static let furtherTypes = ["NH", "NI", "JHN", "NHSNMBR", "MEDREC"]

  let field: HL7Value
  var record: PatientIdentifier
  /// Further record numbers of the same authority.
  var siblings: [PatientIdentifier]
  /// Of other authorities.
  var others: [PatientIdentifier]

  var all: [PatientIdentifier] { [record] + siblings + others }

  init(_ field: HL7Value, of change: ChartChange) throws {
    let rules = change.rules
    let stated = try field.repetitions.compactMap { try Self.identifier($0, of: change) }
    guard stated.count <= RecordLimits.identifiersMax else {
      throw field.fault(.dataType, "there are more than \(RecordLimits.identifiersMax) identifiers")
    }
    let fitting = stated.filter {
      rules.authority.map($0.authorityNames.contains) != false && $0.type == rules.identifierType ?? $0.type
    }
    let preferred = fitting.first { $0.type == "MR" } ?? fitting.first(where: \.isPersonal)
    guard let record = preferred ?? fitting.first(where: { rules.identifierType != nil || !$0.isForOtherUse }) else {
      throw field.fault(
        .missingField, stated.isEmpty ? "the identifier is missing" : "none is the sender's record number")
    }
    (self.field, self.record) = (field, record)
    siblings = stated.filter {
      [record].sharesAuthority(with: $0) && $0.number != record.number && $0.type == record.type
    }
    others = stated.filter {
      guard $0.namesAuthority, !$0.isForOtherUse, !$0.isPlaceholder, ![record].sharesAuthority(with: $0) else {
        return false
      }
      // Without a known type, only its position made the record number. The next message may have another order.
      return $0.hasRecordType || Self.furtherTypes.contains($0.type ?? "") || !record.hasRecordType
    }
  }

  private static func identifier(_ value: HL7Value, of change: ChartChange) throws -> PatientIdentifier? {
    guard let number = try change.identifierText(value[1]) else { return nil }
    let (envelope, type) = (change.envelope, value[5].text)
    if let name = try change.identifierText(value[4, 1].or(value[4, 2])) {
      let id = universalID(try change.identifierText(value[4, 2]), kind: value[4, 3].text, beside: name)
      return PatientIdentifier(number: number, authority: name, universalID: id, type: type)
    }
    let name = change.rules.authority ?? (envelope.facility.isEmpty ? envelope.application : envelope.facility)
    let sender = change.message["MSH"][envelope.facility.isEmpty ? 3 : 4]
    let id = change.rules.authority == nil ? universalID(sender[2].text, kind: sender[3].text, beside: name) : nil
    return PatientIdentifier(number: number, authority: name, universalID: id, type: type, namesAuthority: false)
  }

  /// An id of a local kind is unique only within its namespace.
  private static func universalID(_ id: String?, kind: String?, beside name: String) -> String? {
    guard let id, id != name else { return nil }
    return ["L", "M", "N"].contains(kind) ? "\(name)&\(id)" : id
  }
}
