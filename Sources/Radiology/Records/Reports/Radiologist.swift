internal import HL7

/// The person whom a message names as a report's author or signer.
struct Radiologist {
  let id: String?
  let name: String?

  /// From a field of the type XCN. OBR-32 has the same parts as subcomponents, but many senders use components there too.
  init(_ value: HL7Value) {
    let hasSubcomponents = value[1, 2].text != nil
    let parts = (1...5).map { (hasSubcomponents ? value[1, $0] : value[$0, 1]).text }
    id = parts[0]
    // The second component of OBR-32 is properly a time.
    let hasName = parts[1]?.contains(where: \.isLetter) == true
    let words = [parts[2], parts[3], parts[1], parts[4]].compactMap { $0 }.joined(separator: " ")
    name = hasName ? String(words.prefix(RecordLimits.titleLengthMax)) : nil
  }

  /// The one with the number of ``OrderFields/author``. Without a number, the first with a name.
  init?(authorOf fields: OrderFields) {
    let places = [
      fields.document[22], fields.request[32], fields.document[9], fields.document[5], fields.group["OBX"][16],
    ]
    let named = places.map { Radiologist($0) }.filter { $0.name != nil }
    guard let author = named.first(where: { $0.id == fields.author.text }) else { return nil }
    self = author
  }

  /// Such as "Xena Ray (7)". Nil if neither is known.
  static func label(name: String?, id: String?) -> String? {
    guard let name else { return id }
    guard let id, !id.isEmpty else { return name }
    return "\(name) (\(id))"
  }
}

extension Entity where Schema: ReportTextSchema {
  /// The name and the number, as far as they are known.
  package var radiologist: String? { Radiologist.label(name: self.radiologistName, id: self.radiologistId) }
}
