package import HL7

/// A message as it arrived, with what its header says even if the rest cannot be read.
package struct MessageEnvelope: Sendable {
  package let bytes: [UInt8]
  package let header: HL7Segment?
  /// A digest of the content.
  package let id: String
  package let application: String
  package let facility: String
  /// MSH-10.
  package let number: String
  /// `ADT^A01`.
  package let event: String

  package init(_ bytes: [UInt8]) {
    self.bytes = bytes
    header = try? HL7Segment(header: bytes)
    id = RecordKey.digest(bytes: bytes)
    let line: [UInt8] = Array(bytes.prefix(HL7Limits.headerBytesMax).prefix { $0 != 0x0D })
    let legible: HL7Segment? = (try? HL7Message(line, characterSet: nil))?["MSH"] ?? header
    application = legible.flatMap { $0[3][1].or($0[3][2]).text } ?? ""
    facility = legible.flatMap { $0[4][1].or($0[4][2]).text } ?? ""
    number = legible?[10].text ?? ""
    event = [legible?[9][1].text, legible?[9][2].text].compactMap { $0 }.joined(separator: "^")
  }

  package var sender: String { "\(application)@\(facility)" }

  func describe(in item: Entity<some MessageSchema>, as type: String) {
    item.entityType = type
    item.sender = sender
    item.controlId = number
    item.event = event
    item.receivedAt = HL7Time.now.preciseISO
  }
}
