import Bytes
import Digests
internal import HTTPServer
import NIOCore
import NIOHTTP1

/// A coordinator's word to another region that it has verified a request. Forwarding changes signed headers, and hides
/// the client's address.
struct ForwardingVoucher {
  static let header: String = "x-gantry-voucher"

  var accessKey: String
  var address: String
  var isSecure: Bool
  var atMs: UInt64

  /// Binds a voucher to one request and one region.
  static func context(_ request: ReceivedRequest, to region: String) -> String {
    let headers: [String] = ["x-amz-target", "x-amz-security-token", "content-encoding"].map {
      request.header($0) ?? ""
    }
    var hash: SHA256 = SHA256()
    request.body.withUnsafeReadableBytes { hash.update(raw: $0) }
    return ([region, hash.finalize().base64] + headers).joined(separator: "\n")
  }
}

extension ForwardingVoucher: SealedValue {
  init(from reader: inout ByteReader) throws {
    try self.init(accessKey: reader.string(), address: reader.string(), isSecure: reader.bool(), atMs: reader.u64())
  }

  func encode(into writer: inout ByteWriter) {
    writer.string(accessKey)
    writer.string(address)
    writer.bool(isSecure)
    writer.u64(atMs)
  }
}
