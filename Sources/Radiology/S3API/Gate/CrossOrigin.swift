internal import DocumentKit
internal import DocumentStore
internal import HTTPTypes
internal import WebService

/// What a bucket's CORS rules say about a request from a web page.
struct CrossOrigin {
  private static let askedHeadersMax = 100

  private let origin: String
  private let askedHeaders: [String]
  /// The first that matches.
  private let rule: CORSRule?

  /// Nil if no page has sent the request.
  init?(_ request: S3Request, in documents: Documents) async throws {
    let isPreflight = request.head.method == .options
    let method = isPreflight ? request.headers["access-control-request-method"] : request.head.method.rawValue
    guard let origin = request.headers["origin"], let method else { return nil }
    let list = isPreflight ? request.headers["access-control-request-headers"] ?? "" : ""
    let asked = list.lowercased().split(separator: ",").map(\.trimmed)
    guard asked.count <= Self.askedHeadersMax else {
      throw S3Error.request("A preflight takes at most \(Self.askedHeadersMax) headers.")
    }
    // The caller is not known yet. A read by key would put a stranger's text into the audit trail.
    let rules = try await documents.catalogue.all(.buckets).first { $0.name == request.place.bucket }?.value.cors
    self.origin = origin
    askedHeaders = asked
    rule = rules?.first { $0.allows(origin: origin, method: method, headers: asked) }
  }

  var isAllowed: Bool { rule != nil }

  /// For every answer, so that the page can read errors too.
  var headers: [String: String] {
    var headers = ["vary": "Origin, Access-Control-Request-Headers, Access-Control-Request-Method"]
    guard let rule else { return headers }
    let isForAll = rule.origins.contains("*")
    headers["access-control-allow-origin"] = isForAll ? "*" : origin
    headers["access-control-allow-credentials"] = isForAll ? nil : "true"
    headers["access-control-allow-methods"] = rule.methods.joined(separator: ", ")
    headers["access-control-allow-headers"] = askedHeaders.joined(separator: ", ")
    headers["access-control-expose-headers"] = rule.exposedHeaders.joined(separator: ", ")
    headers["access-control-max-age"] = rule.maxAgeSeconds?.description
    return headers.filter { !$0.value.isEmpty }
  }

  /// A preflight has no signature, so its refusal does not tell whether the bucket exists.
  static func requirePreflight(_ page: CrossOrigin?) throws {
    guard let page else {
      throw S3Error(400, "BadRequest", "OPTIONS needs the headers Origin and Access-Control-Request-Method.")
    }
    guard page.isAllowed else {
      throw S3Error(403, "AccessForbidden", "No CORS rule of this bucket allows this origin, method and headers.")
    }
  }

  /// Without users, any page can make up a signature. So it gets only what a rule gives: the objects of that bucket.
  func requireRule(for request: S3Request) throws {
    let method = request.head.method
    guard method != .get, method != .head else { return }
    guard isAllowed else {
      throw S3Error.denied("Without users, a write from a web page needs a CORS rule for its origin and method.")
    }
    guard method == .post || !request.place.key.isEmpty,
      [nil, request.place.bucket].contains(request.copySource?.bucket)
    else { throw S3Error.denied("Without users, a web page may not change a bucket, or copy from another one.") }
  }
}
