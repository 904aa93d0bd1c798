internal import CallAnalysis
internal import Client
internal import Items

/// A request for another service than DynamoDB: whom it calls, and what it asks. Pure.
struct ServiceCall: Sendable {
  static let unknownService = "HTTP"
  /// The cluster answers these if they have no mock.
  private static let builtIn = ["sts", "monitoring", "application-autoscaling"]
  /// Credentials and telemetry are no part of a program's work.
  private static let uncounted = builtIn + ["logs", "xray"]
  /// AWS begins the names of operations that change nothing with these.
  private static let readVerbs = [
    "Get", "BatchGet", "AdminGet", "Head", "List", "Describe", "Receive", "Search", "Query", "Encrypt", "Decrypt",
    "Generate",
  ]

  let service: String
  let mock: Mocks.Mock?
  let isForCluster: Bool
  /// As the mock gets it.
  private(set) var request: HTTPRequest
  /// The members of its query, and of its form or JSON object.
  let parameters: JSONValue

  init(_ sent: HTTPRequest, _ mocks: Mocks) {
    let query = Self.form(String(sent.path.drop { $0 != "?" }.dropFirst()))
    let plain = mocks.all.filter { !$0.isOfAWS }
    let marked = plain.first { "\(sent.path.prefix { $0 != "?" })/".hasPrefix($0.prefix + "/") }
    // A client may keep only the host of its variable.
    let only = plain.count == 1 ? plain[0].name : nil
    let name = marked?.name ?? Self.signingName(sent, .object(query)) ?? only ?? Self.unknownService
    let mock = mocks.mock(for: name)
    let isForm = sent.header("content-type")?.hasPrefix("application/x-www-form-urlencoded") == true
    let body = name == "s3" ? [] : sent.body
    let members = (try? JSONValue(parsing: body))?.fields
    service = name
    self.mock = mock
    isForCluster = mock == nil && (Self.builtIn.contains(name) || name == Self.unknownService && plain.isEmpty)
    parameters = .object(query + (members ?? (isForm ? Self.form(String(decoding: body, as: UTF8.self)) : [])))
    request = sent
    if let marked {
      let rest = String(sent.path.dropFirst(marked.prefix.count))
      request.path = rest.hasPrefix("/") ? rest : "/" + rest
    }
  }

  /// Only such names reach a report, or the name of a case.
  static func isName(_ text: String) -> Bool {
    (1...100).contains(text.count)
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-".contains($0)) }
  }

  private static func signingName(_ request: HTTPRequest, _ query: JSONValue) -> String? {
    let scope = (request.header("authorization") ?? query["X-Amz-Credential"]?.text ?? "").split(separator: "/")
    if let end = scope.firstIndex(where: { $0.hasPrefix("aws4_request") }), end > 0, isName(String(scope[end - 1])) {
      return scope[end - 1].lowercased()
    }
    // boto3 presigns for S3 in an older way, and some operations are not signed at all.
    return query["AWSAccessKeyId"] != nil ? "s3" : request.header("x-amz-target") != nil ? "aws" : nil
  }

  private static func form(_ text: String) -> [JSONValue.Member] {
    text.split(separator: "&").map { pair in
      let name = pair.prefix { $0 != "=" }
      let value = PercentText.decoded(String(pair.dropFirst(name.count + 1)))
      return JSONValue.Member(name: Array(PercentText.decoded(String(name)).utf8), value: .text(value))
    }
  }

  var isOfAWS: Bool { mock?.isOfAWS ?? true }
  var path: String { String(request.path.prefix { $0 != "?" }) }

  /// The name that the request gives its operation, or else its method.
  var action: String {
    let target = request.header("x-amz-target")?.split(separator: ".").last
    let routed = request.header("smithy-protocol") == nil ? nil : path.split(separator: "/").last
    guard isOfAWS, let name = (target ?? routed).map(String.init) ?? parameters["Action"]?.text, Self.isName(name)
    else { return request.method }
    return name
  }

  var kind: CallKind {
    guard mock != nil, !Self.uncounted.contains(service) else { return .control }
    let action = self.action
    let reads = ["GET", "HEAD", "OPTIONS"].contains(action) || Self.readVerbs.contains { action.hasPrefix($0) }
    return reads ? .read : .write
  }

  /// The queue, topic, bucket or path. Parts of a path with digits are ids.
  var target: String {
    let members = ["QueueUrl", "TopicArn", "StreamName", "StreamARN", "DeliveryStreamName", "stateMachineArn"]
    let named = members.compactMap { parameters.member($0)?.text?.split { $0 == "/" || $0 == ":" }.last }
    if isOfAWS, let name = named.first { return String(name) }
    let base = mock?.path ?? ""
    let parts = path.dropFirst(path.hasPrefix(base) ? base.count : 0).split(separator: "/")
    if service == "s3" { return parts.prefix(1).joined() }
    return parts.map { $0.contains(where: \.isNumber) ? "/*" : "/\($0)" }.joined()
  }

  /// For reports. Later parts of a path may name a person or a thing.
  var text: String {
    let parts = target.split(separator: "/", omittingEmptySubsequences: false)
    let shown = parts.prefix { ["", "*", "api"].contains($0) }.count + 1
    return parts.prefix(shown).joined(separator: "/") + (parts.count > shown ? "/…" : "")
  }

  /// The messages of a batch in JSON, and the member that holds them.
  var batch: (member: String, entries: [JSONValue])? {
    let members = [
      "SendMessageBatch": "Entries", "PutEvents": "Entries", "PutRecords": "Records", "PutRecordBatch": "Records",
    ]
    guard let member = members[action], let entries = parameters.member(member)?.elements else { return nil }
    return (member, entries)
  }
}

extension HTTPRequest {
  /// - Parameter name: in lower case.
  func header(_ name: String) -> String? { headers.first { $0.name.lowercased() == name }?.value }
}
