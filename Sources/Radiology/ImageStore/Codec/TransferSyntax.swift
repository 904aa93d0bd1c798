package enum TransferSyntax {
  /// Explicit VR little endian.
  package static let uncompressed = "1.2.840.10008.1.2.1"

  /// The media type of a frame (PS3.18, table 8.7.3-5).
  package static func frameType(_ syntax: String) -> String {
    let family = "1.2.840.10008.1.2.4."
    if syntax == "1.2.840.10008.1.2.5" { return "image/dicom-rle" }
    return switch syntax.hasPrefix(family) ? Int(syntax.dropFirst(family.count).prefix(while: \.isNumber)) ?? 0 : 0 {
    case 50...70: "image/jpeg"
    case 80, 81: "image/jls"
    case 90, 91: "image/jp2"
    case 92, 93: "image/jpx"
    case 100, 101: "video/mpeg"
    case 102...106: "video/mp4"
    case 107, 108: "video/H265"
    case 110...112: "image/jxl"
    case 201...203: "image/jphc"
    default: "application/octet-stream"
    }
  }
}
