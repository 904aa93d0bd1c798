package import Items

package struct WebAnswer {
  package typealias Write = ([UInt8]) async throws -> Void

  enum Body {
    case whole([UInt8])
    case pieces((Write) async throws -> Void)
  }

  let status: Int
  /// With names in lower case.
  package var headers: [String: String] = [:]
  let body: Body

  package init(_ status: Int = 200, type: String? = nil, _ bytes: [UInt8] = []) {
    (self.status, body) = (status, .whole(bytes))
    headers["content-type"] = type
  }

  package init(_ status: Int = 200, json: JSONValue) { self.init(status, type: "application/json", json.serialized) }

  /// The head leaves with the first piece. A failure before it gets an error answer, and a later one cuts the answer.
  package init(type: String, pieces: @escaping (Write) async throws -> Void) {
    (status, body) = (200, .pieces(pieces))
    headers["content-type"] = type
  }
}

/// An answer that refuses a request. Its message quotes no stored value.
package struct WebError: Error {
  package let status: Int
  package let code: String
  package let message: String

  package init(_ status: Int, _ code: String, _ message: String) {
    (self.status, self.code, self.message) = (status, code, message)
  }

  package static func invalid(_ message: String) -> Self { Self(400, "ValidationException", message) }
}
