internal import Bytes
internal import ImageStore

/// One frame, as HealthImaging names it.
struct ImageFrame {
  private static let numberDigits = 8

  /// The name of its instance's row.
  let instance: String
  /// From 1.
  let number: Int

  var id: String { instance + UInt64(number).digits(Self.numberDigits) }

  /// botocore's model has other names for JPEG 2000 than DICOMweb.
  static func contentType(of syntax: String) -> String {
    switch TransferSyntax.frameType(syntax) {
    case "image/jp2", "image/jpx": "image/j2c"
    case "image/jphc" where !syntax.hasSuffix(".203"): "image/jph"
    case let type: type
    }
  }
}

extension ImageFrame {
  init?(id: String) {
    guard let number = Int(id.suffix(Self.numberDigits), radix: 16) else { return nil }
    self.init(instance: String(id.dropLast(Self.numberDigits)), number: number)
  }
}
