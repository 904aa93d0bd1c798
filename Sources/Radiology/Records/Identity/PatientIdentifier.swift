/// A patient's number, and who assigned it.
struct PatientIdentifier {
  let number: String
  /// The authority's namespace, or its universal id if it has none.
  var authority: String
  /// Of an authority that has a namespace too.
  var universalID: String?
  var type: String?
  var namesAuthority = true

  var authorityNames: [String] { [authority, universalID].compactMap { $0 } }
  var digest: String { RecordKey.digest([authority, number]) }

  /// Of the items that lead to the patient, one for each name of the authority.
  var keys: [RecordKey] {
    authorityNames.map { RecordKey("IDENTIFIER#\(RecordKey.digest([$0, number]))", "IDENTIFIER") }
  }

  /// As a profile lists it.
  var entry: IdentifierEntry {
    IdentifierEntry([\.number: number, \.authority: authority, \.universalId: universalID])
  }

  var hasRecordType: Bool { ["MR", "MRN", "PI", "PT"].contains(type ?? "MR") }
  var isPersonal: Bool { namesAuthority && hasRecordType }

  /// A social security, insurance, account or visit number. Families share some of these.
  var isForOtherUse: Bool { ["SS", "SSN", "SN", "MB", "MA", "MC", "AN", "VN"].contains(type ?? "") }

  /// Clerks type 0 or 999999999 for a number that they do not know.
  var isPlaceholder: Bool { Set(number.filter { $0 != "-" }).count == 1 && (number.count > 5 || number.first == "0") }
}

extension [PatientIdentifier] {
  /// Whether one of them has the other's authority. Universal ids decide where both sides have one.
  func sharesAuthority(with other: PatientIdentifier) -> Bool {
    let related = filter { $0.authorityNames.contains(where: other.authorityNames.contains) }
    guard let id = other.universalID, related.contains(where: { $0.universalID != nil }) else {
      return !related.isEmpty
    }
    return related.contains { $0.authorityNames.contains(id) }
  }

  /// Whether the other is among them, however its authority is written.
  func includes(_ other: PatientIdentifier) -> Bool {
    filter { $0.number == other.number }.sharesAuthority(with: other)
  }
}

extension Patient {
  /// In each form in which they came.
  var knownIdentifiers: [PatientIdentifier] {
    self.identifiers.map {
      PatientIdentifier(number: $0.number ?? "", authority: $0.authority ?? "", universalID: $0.universalId)
    }
  }

  /// The forms of the valid record number.
  var recordNumbers: [PatientIdentifier] {
    knownIdentifiers.filter {
      $0.number == self.recordNumber && $0.authorityNames.contains(self.assigningAuthority ?? "")
    }
  }
}
