internal import HTTPTypes

/// Finds a request's route: by its header X-Amz-Target, or else by its method and path.
struct RouteTable: Sendable {
  private let routes: [WebRoute]
  private let targeted: [WebRoute]

  init(_ all: [WebRoute]) { (routes, targeted) = (all.filter { $0.target == nil }, all.filter { $0.target != nil }) }

  /// Nil unless the request speaks Amazon's JSON 1.0 protocol, and the service does too.
  func target(of request: HTTPRequest) -> String? {
    guard !targeted.isEmpty, request.method == .post else { return nil }
    return request.headerFields.first { $0.name.canonicalName == "x-amz-target" }?.value
  }

  func route(of head: WebHead, on line: WebLine) throws -> (WebRoute, [String: String]) {
    if let target = target(of: head.sent) {
      guard let route = targeted.first(where: { $0.target == target }) else {
        let names = targeted.map(\.operation).sorted().joined(separator: ", ")
        throw WebError(400, "UnknownOperationException", "This service has only the operations \(names).")
      }
      return (route, [:])
    }
    var parts = head.path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
    if parts.last == "" { parts.removeLast() }
    let segments = try parts.map { try WebHead.unescaped(String($0)) }
    for route in routes where route.method == head.sent.method.rawValue {
      if let parameters = route.pattern.parameters(in: segments) { return (route, parameters) }
    }
    let methods = Set(routes.filter { $0.pattern.parameters(in: segments) != nil }.map(\.method)).sorted().joined(
      separator: ", ")
    if methods.isEmpty { throw WebError(404, "UnknownOperationException", "No operation has this path.") }
    line.headers["allow"] = methods
    throw WebError(405, "UnknownOperationException", "This path takes only \(methods).")
  }
}
