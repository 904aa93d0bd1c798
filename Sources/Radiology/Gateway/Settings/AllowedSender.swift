internal import HL7
internal import Records
internal import ServiceKit
internal import Settings
internal import TimeZones

/// A system that may send, and how its messages are read.
struct AllowedSender: Sendable {
  private let application: String?
  private let facility: String?
  /// Empty: any address.
  let networks: [SenderNetwork]
  private(set) var rules: SenderRules = SenderRules()

  static let keys: [SettingKey] = [
    SettingKey("application", .text("a name"), default: "any", "MSH-3 of its messages."),
    SettingKey("facility", .text("a name"), default: "any", "MSH-4 of its messages."),
    SenderNetwork.key,
    SettingKey("characterSet", .text("a name of HL7 or iconv"), default: "MSH-18", "Overrides MSH-18."),
    SettingKey(
      "timeZone", .text("a zone such as Europe/Berlin"), default: "the offset of MSH-7, the site's zone, or UTC",
      "For times without an offset."),
    SettingKey(
      "authority", .text("an assigning authority"), default: "any",
      "Picks the record number from PID-3. Identifiers without an authority count as this one's."),
    SettingKey("identifierType", .text("a type such as MR"), default: "any", "Picks the record number from PID-3."),
    SettingKey(
      "processingIds", .texts("values of MSH-11"), default: "[P]", "Add T or D to apply training or test messages."),
    SettingKey(
      "skip", .texts("events such as ADT^A17, types such as BAR, or the word others"), default: "none",
      "Unsupported messages that get AA and are not kept."),
    SettingKey(
      "accessionField", .text("a field such as OBR-3, or none"), default: "IPC-1 or OBR-18",
      "Where the accession number is."),
    SettingKey("codes", .sections("words"), default: "none", "Its own words for HL7's codes."),
  ]

  static let codeKeys = [
    SettingKey("field", .text("a field or component, such as OBR-25 or ORC-7.6"), "Where the word stands."),
    SettingKey("word", .text("a text"), "What the sender writes, in any case."),
    SettingKey("means", .text("a code"), "What is read in its place."),
  ]

  init(_ section: SettingsSection) throws {
    (application, facility) = (try section.given("application"), try section.given("facility"))
    networks = try SenderNetwork.list(in: section)
    (rules.authority, rules.identifierType) = (try section.given("authority"), try section.given("identifierType"))
    rules.characterSet = try section.given("characterSet").flatMap { HL7CharacterSet($0) }
    if section.has("characterSet"), rules.characterSet == nil {
      throw section.refusal(of: "characterSet", "is unknown or no superset of ASCII; iconv -l lists the system's sets")
    }
    rules.zone = try section.given("timeZone").flatMap { HL7Zone(named: $0) }
    if section.has("timeZone"), rules.zone == nil {
      throw section.refusal(of: "timeZone", SiteZone.advice)
    }
    try readDialect(section)
  }

  private mutating func readDialect(_ section: SettingsSection) throws {
    if section.has("processingIds") { rules.processingIDs = try section.texts("processingIds").map { $0.uppercased() } }
    if rules.processingIDs.isEmpty { throw section.refusal(of: "processingIds", "lists none; P is for production") }
    rules.skipped = try section.texts("skip")
    for name in rules.skipped where name != "others" {
      let parts = name.split(separator: "^", omittingEmptySubsequences: false)
      guard name == name.uppercased(), [[3], [3, 3]].contains(parts.map(\.count)) else {
        throw section.refusal(of: "skip", "takes events such as ADT^A17, types such as BAR, or the word others")
      }
    }
    if let name = try section.given("accessionField") {
      rules.accessionFields = name == "none" ? [] : [try Self.path("accessionField", in: section)]
    }
    for code in try section.sections("codes", keys: Self.codeKeys) {
      let (path, word) = (try Self.path("field", in: code), try code.text("word").uppercased())
      rules.codes[path, default: [:]][word] = try code.text("means")
    }
  }

  private static func path(_ name: String, in section: SettingsSection) throws -> HL7FieldPath {
    guard let path = HL7FieldPath(try section.text(name)) else {
      throw section.refusal(of: name, "takes a field such as OBR-3, or a component such as ORC-7.6")
    }
    return path
  }

  func hasSent(_ envelope: MessageEnvelope) -> Bool {
    envelope.application == application ?? envelope.application && envelope.facility == facility ?? envelope.facility
  }

  func mayConnect(from address: String) -> Bool { networks.isEmpty || networks.contains { $0.contains(address) } }
}
