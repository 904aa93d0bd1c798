internal import Bytes
internal import HL7
internal import Items

/// One value of HL7's type ED: a document, or a part of one.
struct EnclosurePiece {
  enum Encoding: String {
    case base64 = "BASE64"
    case hexadecimal = "HEX"
    case text = "A"

    func decode(_ data: [UInt8]) -> [UInt8]? {
      switch self {
      case .base64: try? Base64.decode(data)
      case .hexadecimal: [UInt8](hexadecimal: data)
      case .text: data
      }
    }
  }

  let segment: HL7Segment
  /// A later part may leave these out.
  private(set) var encoding: Encoding?
  private(set) var subtype: String?
  let data: [UInt8]

  init(_ value: HL7Value, of segment: HL7Segment) throws {
    self.segment = segment
    // Some senders leave out a component before the encoding.
    let named = [4, 3, 2].lazy.map { ($0, Encoding(rawValue: value[$0].text?.prefix(7).uppercased() ?? "")) }
    guard let (place, encoding) = named.first(where: { $0.1 != nil }) else {
      guard value[4].isEmpty else { throw value.fault(.unknownValue, "the encoding is none of Base64, Hex and A") }
      data = (value[5].or(value[1]).text ?? "").utf8.filter { $0 > 0x20 }
      return
    }
    guard value[place + 2].isEmpty else { throw value.fault(.dataType, "the document holds a component separator") }
    (self.encoding, subtype) = (encoding, value[place - 1].text?.lowercased())
    let text = Array((value[place + 1].text ?? "").utf8)
    data = encoding == .text ? text : text.filter { $0 > 0x20 }
  }

  var declaredFormat: DocumentFormat? {
    let name = String(subtype?.split(separator: "/").last ?? "")
    return DocumentFormat(rawValue: ["jpg": "jpeg", "tif": "tiff"][name] ?? name)
  }

  /// Senders use OBX-4 to count parts, and to count documents. So it decides only where the bytes cannot.
  func continues(_ first: EnclosurePiece) -> Bool {
    guard segment[3][1].text == first.segment[3][1].text, [nil, first.subtype].contains(subtype),
      [nil, first.encoding].contains(encoding)
    else { return false }
    let formats = [first, self].map { first.encoding?.decode(Array($0.data.prefix(16))).flatMap(DocumentFormat.init) }
    if formats[0] == nil { return formats[1] == nil && segment[4].text == first.segment[4].text }
    // A part of a PDF may begin with one of its images.
    return formats[1] == nil || (first.declaredFormat != nil && formats[1] != formats[0])
  }

  func checkPlace(after previous: EnclosurePiece) throws {
    for field in [1, 4] {
      let numbers = [previous, self].compactMap { UInt32($0.segment[field].text ?? "") }.map { Int($0) }
      guard numbers.count == 2, ![0, 1].contains(numbers[1] - numbers[0]) else { continue }
      throw segment[field].fault(.segmentSequence, "a part of the document is missing or out of order")
    }
  }
}
