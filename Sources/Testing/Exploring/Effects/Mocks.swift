internal import Client
internal import OS

/// The servers that stand in for other services. Gantry sends a call to no other address.
package struct Mocks: Sendable {
  struct Mock: Sendable {
    /// An AWS service as signatures name it, `aws` for all of them, or the variable of an HTTP service.
    var name: String
    var endpoint: Endpoint
    /// The part of the URL after the port.
    var path: String
    /// The program need not call it.
    var isOptional = false

    var isOfAWS: Bool { !name.contains { $0.isUppercase || $0 == "_" } }
    /// Tells HTTP services apart, since all share one endpoint.
    var prefix: String { "/_mock/\(name)" }
  }

  private(set) var all: [Mock] = []
  /// Each is a service, perhaps with the start of a path.
  private var repeatable: [String] = []

  package init() {}

  /// - Parameters:
  ///   - options: each is `NAME=URL`.
  ///   - optional: the same, for mocks that the program need not call.
  ///   - atLeastOnce: services that may get a call twice, as `NAME` or `NAME/PATH`.
  package init(_ options: [String], optional: [String] = [], atLeastOnce: [String] = []) throws {
    for option in options + optional {
      var mock = try Self.mock(option)
      mock.isOptional = optional.contains(option)
      guard !all.contains(where: { $0.name == mock.name }) else {
        throw CommandError("--mock names \(mock.name) twice")
      }
      all.append(mock)
    }
    for name in atLeastOnce.map({ String($0.prefix { $0 != "/" }) }) where mock(for: name) == nil {
      throw CommandError("--at-least-once names '\(name)', but no --mock does")
    }
    repeatable = atLeastOnce
  }

  /// Errors do not quote the URL, which may hold a password.
  private static func mock(_ option: String) throws -> Mock {
    let name = String(option.prefix { $0 != "=" })
    let url = option.dropFirst(name.count + 1)
    let origin = url.split(separator: "/", omittingEmptySubsequences: false).prefix(3).joined(separator: "/")
    guard ServiceCall.isName(name), url.hasPrefix("http://") || url.hasPrefix("https://"),
      let endpoint = Endpoint(origin)
    else { throw CommandError("--mock takes NAME=URL, as in sqs=http://127.0.0.1:5000 or PAY_URL=http://127.0.0.1:81") }
    let mock = Mock(name: name, endpoint: endpoint, path: String(url.dropFirst(origin.count)))
    guard !AmazonHost.isAmazon(endpoint.host) else {
      throw CommandError("--mock \(name) names a real AWS service, which would get hundreds of calls; name a mock")
    }
    guard name != "dynamodb", !name.hasPrefix("AWS_") else {
      throw CommandError("--mock cannot take \(name); name another service in lower case, such as sqs, or aws for all")
    }
    guard !mock.isOfAWS || mock.path.count <= 1 else { throw CommandError("--mock \(name) takes a URL without a path") }
    return mock
  }

  func mock(for service: String) -> Mock? {
    all.first { $0.name == service } ?? all.first { $0.name == "aws" && service == service.lowercased() }
  }

  func adding(s3 endpoint: Endpoint) -> Mocks {
    var mocks = self
    mocks.all.append(Mock(name: StoredObjects.service, endpoint: endpoint, path: "", isOptional: true))
    return mocks
  }

  func mayRepeat(_ service: String, path: String) -> Bool {
    repeatable.contains { "\(service)\(path)/".hasPrefix($0.hasSuffix("/") ? $0 : $0 + "/") }
  }

  /// They lead the calls of each HTTP service to Gantry.
  func variables(endpoint: String) -> [String: String] {
    Dictionary(uniqueKeysWithValues: all.filter { !$0.isOfAWS }.map { ($0.name, endpoint + $0.prefix + $0.path) })
  }

  /// Nil if the program has called each mock that it must.
  func bypassAdvice(called: Set<String>) -> String? {
    all.first { !$0.isOptional && !called.contains($0.name) }.map {
      "no call reached the mock of \($0.name) through Gantry; the program must take its address from the variable "
        + "\($0.isOfAWS ? "AWS_ENDPOINT_URL" : $0.name). If this work needs no such call, use --optional-mock"
    }
  }

  static func advice(for services: Set<String>) -> String {
    let options = services.sorted().map { service in
      switch service {
      case ServiceCall.unknownService: "keep the path of each --mock variable"
      case StoredObjects.service: OwnS3Mock.advice
      default: "add --mock \(service)=URL"
      }
    }
    return "calls to \(services.sorted().joined(separator: ", ")) have no mock; \(options.joined(separator: ", "))"
  }
}
