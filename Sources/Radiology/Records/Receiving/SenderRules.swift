package import HL7

/// How the messages of one sender are read.
package struct SenderRules: Sendable {
  /// Overrides MSH-18.
  package var characterSet: HL7CharacterSet?
  /// For times without an offset.
  package var zone: HL7Zone?
  /// Its calendar gives a moment its day. Nil: the sender's does.
  package var siteZone: HL7Zone?
  /// The assigning authority of the record number. Identifiers without an authority count as its own.
  package var authority: String?
  /// The identifier type of the record number.
  package var identifierType: String?
  /// The values of MSH-11 that are applied.
  package var processingIDs = ["P"]
  /// Unsupported messages that are acknowledged: `ADT^A17`, `BAR`, or `others`.
  package var skipped: [String] = []
  /// For each field, the sender's own words in capitals, and the codes that they stand for.
  package var codes: [HL7FieldPath: [String: String]] = [:]
  /// Where the accession number is. Nil: in IPC-1 or OBR-18. Empty: nowhere.
  package var accessionFields: [HL7FieldPath]?
  /// Set for one message, after its review.
  package var decision: IdentityDecision?

  /// These merge, move or renumber records. Skipping one leaves a chart wrong, so a site must name it.
  private static let identityEvents = [30, 35, 36, 39, 41, 42, 43, 44, 46, 48, 49, 50, 51].map {
    "ADT^A\($0)"
  }

  package init() {}

  /// Earlier releases did not support these events. A site that names one keeps skipping it.
  func skipsByName(_ envelope: MessageEnvelope) -> Bool {
    ["ADT^A18", "ADT^A34", "ADT^A45", "ADT^A60"].contains(envelope.event) && skipped.contains(envelope.event)
  }

  /// For the times without an offset in a message with this MSH-7. Nil if nothing tells it.
  ///
  /// The offset of MSH-7 counts before the site's zone. If the two agree, the zone is better: an appointment may lie
  /// beyond a change of the clocks.
  func zone(sentAt stamp: String) -> HL7Zone? {
    zone ?? (siteZone?.agrees(with: stamp) == true ? siteZone : HL7Zone(offsetOf: stamp) ?? siteZone)
  }

  /// Whether the message is acknowledged although it has this fault.
  func skips(_ envelope: MessageEnvelope, refusedFor fault: HL7Fault) -> Bool {
    guard [.unsupportedType, .unsupportedEvent].contains(fault.code) else { return false }
    if skipped.contains(envelope.event) { return true }
    guard envelope.event.contains("^"), !Self.identityEvents.contains(envelope.event) else { return false }
    return skipped.contains("others") || skipped.contains(String(envelope.event.prefix { $0 != "^" }))
  }
}
