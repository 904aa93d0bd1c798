package import Delegation

/// One operation of a service.
package struct WebRoute: Sendable {
  let method: String
  private let pattern: [Substring]
  let operation: String
  private(set) var target: String?
  let serve: @Sendable (any WebCall) async throws -> WebAnswer

  /// - Parameter pattern: a path. `{name}` takes one segment, and `{name*}` all the rest.
  /// - Parameter operation: its name in metrics, error rules and the audit trail.
  package init(
    _ method: String, _ pattern: String, _ operation: String,
    serve: @escaping @Sendable (any WebCall) async throws -> WebAnswer
  ) {
    (self.method, self.pattern, self.operation, self.serve) = (method, pattern.split(separator: "/"), operation, serve)
  }

  /// An operation of Amazon's JSON 1.0 protocol.
  ///
  /// - Parameter target: the header X-Amz-Target, as `Service.Operation`.
  package init(target: String, serve: @escaping @Sendable (any WebCall) async throws -> WebAnswer) {
    self.init("POST", "/", target.cut(at: ".").1, serve: serve)
    self.target = target
  }

  /// Nil if the path is another.
  func parameters(in segments: [String]) -> [String: String]? {
    var (rest, found) = (segments[...], [String: String]())
    for part in pattern {
      guard let segment = rest.first else { return nil }
      if part.hasSuffix("*}") {
        found[String(part.dropFirst().dropLast(2))] = rest.joined(separator: "/")
        return found
      }
      guard part.hasPrefix("{") ? !segment.isEmpty : part == segment else { return nil }
      if part.hasPrefix("{") { found[String(part.dropFirst().dropLast())] = segment }
      rest.removeFirst()
    }
    return rest.isEmpty ? found : nil
  }
}

/// A request whose caller is known.
package protocol WebCall: AnyObject {
  /// The segments that the route's pattern names.
  var parameters: [String: String] { get }
  var query: [(name: String, value: String)] { get }
  /// With names in lower case.
  var headers: [String: String] { get }
  /// The scheme, host and port that the client used.
  var origin: String { get }
  var caller: ServiceCaller { get }

  /// Throws unless the caller may do this. The audit trail gets it. No route succeeds without one such call.
  func require(_ access: DelegatedAccess) async throws
  /// Tells the audit trail what a search has shown.
  func note(listed key: String)
  /// The next piece of the body, or nil at its end.
  func nextBytes() async throws -> [UInt8]?
}

extension WebCall {
  package func body(bytesMax: Int) async throws -> [UInt8] {
    var body: [UInt8] = []
    while let piece = try await nextBytes() {
      body += piece
      guard body.count <= bytesMax else {
        throw WebError(413, "ValidationException", "The body takes at most \(bytesMax) bytes.")
      }
    }
    return body
  }
}
