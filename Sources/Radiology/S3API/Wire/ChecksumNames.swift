internal import DocumentKit
internal import Items

extension ObjectChecksum.Algorithm {
  private static let headerStart = "x-amz-checksum-"

  init(named name: String) throws {
    guard let known = Self(rawValue: name.lowercased()) else {
      throw S3Error.unserved("other checksums than \(Self.allCases.map(\.name).joined(separator: ", "))")
    }
    self = known
  }

  /// The algorithm of the checksum that a request has in a header, or announces for its trailer.
  static func sent(in headers: [String: String]) throws -> Self? {
    let names = Set(Array(headers.keys) + [headers["x-amz-trailer"]?.lowercased() ?? ""])
      .filter { $0.hasPrefix(headerStart) }.map { String($0.dropFirst(headerStart.count)) }
      .filter { !["algorithm", "mode", "type"].contains($0) }
    guard names.count <= 1 else { throw S3Error.request("A request takes only one x-amz-checksum- header.") }
    return try names.first.map(Self.init(named:))
  }

  var name: String { rawValue.uppercased() }
  var header: String { Self.headerStart + rawValue }
  var element: String { "Checksum" + name }

  var digestBytes: Int {
    switch self {
    case .crc32, .crc32c: 4
    case .crc64nvme: 8
    case .md5: 16
    case .sha1: 20
    case .sha256: 32
    }
  }

  var polynomial: CRCPolynomial? {
    switch self {
    case .crc32: CRCPolynomial(bits: 0xEDB8_8320, width: 32)
    case .crc32c: CRCPolynomial(bits: 0x82F6_3B78, width: 32)
    case .crc64nvme: .nvme
    case .md5, .sha1, .sha256: nil
    }
  }
}

extension ObjectChecksum {
  /// Nil if the value is none of its algorithm.
  var digest: [UInt8]? {
    (try? Base64.decode(Array(value.utf8))).flatMap { $0.count == algorithm.digestBytes ? $0 : nil }
  }

  var type: String { value.contains("-") ? "COMPOSITE" : "FULL_OBJECT" }
  var headers: [String: String] { [algorithm.header: value, "x-amz-checksum-type": type] }
  var xml: [XMLTree] { [XMLTree(algorithm.element, value), XMLTree("ChecksumType", type)] }
}
