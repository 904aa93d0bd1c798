internal import Bytes
internal import Digests
internal import HL7
internal import Items

/// The MDM message that files or withdraws a scanned consent form.
package struct ConsentMessage {
  private let file: [UInt8]
  private let format: String
  package var title = "Consent form"
  package var accession: String?
  package var withdraws = false

  /// - Parameter format: `pdf`, or that of a picture, such as `png`.
  package init(_ file: [UInt8], format: String) {
    self.file = file
    self.format = format
  }

  /// Those after the patient's. The file's digest is the form's number, so the same file means the same form.
  var segments: [String] {
    let digest: String = Array(SHA256.hash(file)).hexadecimal
    let header = [1: "1", 2: "CONSENT^^\(HL7Codes.ownSystem)", 12: String(digest.prefix(24)), 17: "AU"]
    let order = accession.map { [SyntheticVisit.segment("OBR", [1: "1", 18: HL7Value.escaping($0)])] } ?? []
    let type = "\(format == "pdf" ? "AP" : "IM")^\(format.uppercased())"
    let data = String(decoding: Base64.encode(file), as: UTF8.self)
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
