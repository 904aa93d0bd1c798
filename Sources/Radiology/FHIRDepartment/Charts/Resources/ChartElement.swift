internal import Items

/// Makes FHIR's data types. Each is nil if it would be empty, because FHIR allows no empty elements.
enum ChartElement {
  static let ownSystems = "urn:gantry:fhir:"
  static let terminology = "http://terminology.hl7.org/CodeSystem/"

  static func text(_ text: String?) -> JSONValue? { text.map { .text($0) } }

  static func list(_ entries: [JSONValue?]) -> JSONValue? {
    let present = entries.compactMap(\.self).withoutRepeats(by: \.self)
    return present.isEmpty ? nil : .array(present)
  }

  static func object(_ fields: KeyValuePairs<String, JSONValue?>) -> JSONValue? {
    fields.contains { $0.value != nil } ? JSONValue(fields: fields) : nil
  }

  static func count(_ digits: String?) -> JSONValue? {
    digits.flatMap { Int32($0) }.flatMap { $0 < 0 ? nil : .integer($0) }
  }

  static func coding(_ code: String?, of system: String?) -> JSONValue? {
    code.map { JSONValue(fields: ["system": text(system), "code": .text($0)]) }
  }

  static func concept(_ code: String?, of system: String? = nil, text name: String? = nil) -> JSONValue? {
    object(["coding": list([coding(code, of: system)]), "text": text(name)])
  }

  /// - Parameter type: from HL7's table 0203.
  static func identifier(_ value: String?, type: String?, system: String) -> JSONValue? {
    guard let value, value.utf8.count <= ChartLimits.tokenBytesMax else { return nil }
    return object(["type": concept(type, of: terminology + "v2-0203"), "system": .text(system), "value": .text(value)])
  }

  static func reference(_ type: String, _ id: String?) -> JSONValue? {
    object(["reference": text(id.map { "\(type)/\($0)" })])
  }

  /// A reference to something of which only the name is known.
  static func named(_ name: String?) -> JSONValue? { object(["display": text(name)]) }

  /// For a coding that FHIR requires.
  static let unknown = coding("UNK", of: terminology + "v3-NullFlavor")
}
