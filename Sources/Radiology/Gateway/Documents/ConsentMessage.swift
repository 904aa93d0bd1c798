internal import HL7
internal import Items
internal import OS
internal import Records
internal import Senders

/// The MDM message that files or withdraws a scanned consent form.
package struct ConsentMessage {
  /// Base 64 adds a third, and the other segments need room.
  private static let fileBytesMax = HL7Limits.frameBytesMax / 4 * 3 - 8_192

  private let file: DocumentFile
  package var title = "Consent form"
  package var accession: String?
  package var withdraws = false

  init(_ bytes: [UInt8]) { file = DocumentFile(bytes) }

  package init(path: String) throws {
    do { file = DocumentFile(try InputFile(argument: path).read(bytesMax: Self.fileBytesMax + 1)) } catch {
      throw GatewayFailure("\(path) cannot be read: \(error.reason)")
    }
    guard file.bytes.count <= Self.fileBytesMax else {
      throw GatewayFailure("\(path) has more than \(Self.fileBytesMax) bytes; scan it at a lower resolution")
    }
    if file.format == nil {
      throw GatewayFailure("\(path) is no PDF, PNG, JPEG or TIFF; save the scan as one of these")
    }
  }

  /// Those after the patient's. The file's digest is the form's number, so the same file means the same form.
  var segments: [String] {
    let header = [1: "1", 2: "CONSENT^^\(DocumentBucket.ownCodes)", 12: String(file.sha256.prefix(24)), 17: "AU"]
    let order = accession.map { [SyntheticVisit.segment("OBR", [1: "1", 18: HL7Value.escaping($0)])] } ?? []
    let type = "\(file.format == .pdf ? "AP" : "IM")^\(file.format?.rawValue.uppercased() ?? "")"
    let data = String(decoding: Base64.encode(file.bytes), as: UTF8.self)
    let content = "OBX|1|ED|CONSENT^\(HL7Value.escaping(title))^L||^\(type)^Base64^\(data)||||||F"
    return order + [SyntheticVisit.segment("TXA", header)] + (withdraws ? [] : [content])
  }

  /// - Parameter born: YYYYMMDD.
  package func bytes(recordNumber: String, authority: String, born: String) -> [UInt8] {
    let (number, facility) = (String(UInt64.random(in: 0 ... .max), radix: 16), HL7Value.escaping(authority))
    let header = [
      "MSH|^~\\&|SCAN|\(facility)|GANTRY|RADIOLOGY|\(HL7Time.now.stamp)||MDM^\(withdraws ? "T11" : "T02")|\(number)"
        + "|P|2.5.1||||||UNICODE UTF-8",
      "PID|1||\(HL7Value.escaping(recordNumber))^^^\(facility)^MR||||\(born)",
    ]
    return Array((header + segments + [""]).joined(separator: "\r").utf8)
  }
}
