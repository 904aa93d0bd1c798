internal import HL7
internal import OS
internal import Records
package import Senders

extension ConsentMessage {
  /// Base 64 adds a third, and the other segments need room.
  private static let fileBytesMax = HL7Limits.frameBytesMax / 4 * 3 - 8_192

  /// Refuses a file that a gateway would not take as a scan.
  package init(path: String) throws {
    let bytes: [UInt8]
    do { bytes = try InputFile(argument: path).read(bytesMax: Self.fileBytesMax + 1) } catch {
      throw GatewayFailure("\(path) cannot be read: \(error.reason)")
    }
    guard bytes.count <= Self.fileBytesMax else {
      throw GatewayFailure("\(path) has more than \(Self.fileBytesMax) bytes; scan it at a lower resolution")
    }
    guard let format = DocumentFile(bytes).format else {
      throw GatewayFailure("\(path) is no PDF, PNG, JPEG or TIFF; save the scan as one of these")
    }
    self.init(bytes, format: format.rawValue)
  }
}
