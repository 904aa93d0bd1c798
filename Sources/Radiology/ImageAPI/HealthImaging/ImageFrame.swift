internal import Bytes

/// One frame, as HealthImaging names it.
struct ImageFrame {
  private static let numberDigits = 8

  /// The name of its instance's row.
  let instance: String
  /// From 1.
  let number: Int

  var id: String { instance + UInt64(number).digits(Self.numberDigits) }

  /// botocore's model names most of these. They differ from DICOMweb's.
  static func contentType(of syntax: String) -> String {
    let family = "1.2.840.10008.1.2.4."
    guard syntax.hasPrefix(family) else {
      return syntax == "1.2.840.10008.1.2.5" ? "image/dicom-rle" : "application/octet-stream"
    }
    return switch Int(syntax.dropFirst(family.count).prefix { $0 != "." }) ?? 0 {
    case 50...70: "image/jpeg"
    case 80, 81: "image/jls"
    case 90...93: "image/j2c"
    case 100, 101: "video/mpeg"
    case 102...106: "video/mp4"
    case 107, 108: "video/H265"
    case 110...112: "image/jxl"
    case 201, 202: "image/jph"
    case 203: "image/jphc"
    default: "application/octet-stream"
    }
  }
}

extension ImageFrame {
  init?(id: String) {
    guard let number = Int(id.suffix(Self.numberDigits), radix: 16) else { return nil }
    self.init(instance: String(id.dropLast(Self.numberDigits)), number: number)
  }
}
