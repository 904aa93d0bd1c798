internal import Bytes
internal import Client
internal import Items

/// Something that a call did in another service: a charge or a message. Objects in S3 are ``StoredObjects``.
struct Effect: Sendable {
  /// What the service does if the call comes again.
  enum Repetition {
    /// It acts again.
    case adds
    /// Its protocol does not tell.
    case unknown
    /// It replaces a state, or its receivers must bear duplicates anyway.
    case harmless
  }

  /// The service, and its queue, bucket or path.
  var target: String
  var content: String
  /// The service takes effects with one key as one.
  var key: String?
  var repetition = Repetition.adds

  private static let contentBytesMax = 4_096
  private static let keyNames = [
    "clienttoken", "clientrequesttoken", "messagededuplicationid", "paypal-request-id", "repeatability-request-id",
    "webhook-id",
  ]
  private static let messageVerbs = ["SendMessage", "Publish", "PutEvents", "PutRecord"]
  private static let messageMembers = ["MessageBody", "Message", "Detail", "Data", "Record"]
  private static let stateVerbs = ["PUT", "DELETE", "Put", "Delete", "Update", "Set", "Tag", "Untag", "CreateTopic"]

  /// Of a write that the mock has accepted.
  static func all(of call: ServiceCall) -> [Effect] {
    let action = call.action
    if messageVerbs.contains(where: { action.hasPrefix($0) }) { return messages(of: call) }
    // A message that is not acknowledged only comes again.
    if call.service == "sqs" || ObjectCall(call) != nil { return [] }
    let path = call.service == "s3" ? call.path : call.request.path
    var effect = Effect(
      target: "\(call.service) \(action) \(call.target)", content: "\(path) \(text(call.request.body))")
    if call.service == "s3" || stateVerbs.contains(where: { action.hasPrefix($0) }) {
      effect.repetition = .harmless
      effect.key = action == call.request.method ? path : nil
      return [effect]
    }
    let headers = call.request.headers.map { JSONValue.Member(name: Array($0.name.utf8), value: .text($0.value)) }
    effect.key = action == "StartExecution" ? call.parameters["name"]?.text : key(in: headers + call.parameters.fields)
    let adds = call.isOfAWS ? call.service == "ses" || action == "StartExecution" : action == "POST"
    effect.repetition = adds ? .adds : .unknown
    return [effect]
  }

  private static func messages(of call: ServiceCall) -> [Effect] {
    // A form numbers the entries of a batch: `PublishBatchRequestEntries.member.1.Message`.
    var numbered: [Int: [JSONValue.Member]] = [:]
    for field in call.action.hasSuffix("Batch") ? call.parameters.fields : [] {
      let parts = String(decoding: field.name, as: UTF8.self).split(separator: ".")
      guard let number = parts.compactMap({ Int($0) }).first, let name = parts.last else { continue }
      numbered[number, default: []].append(JSONValue.Member(name: Array(name.utf8), value: field.value))
    }
    let entries = call.batch?.entries ?? numbered.sorted { $0.key < $1.key }.map { JSONValue.object($0.value) }
    return (entries.isEmpty ? [call.parameters] : entries).map { entry in
      let body = messageMembers.compactMap { entry.member($0) }.first ?? entry
      let content = text(Array((body.text ?? body.compact).utf8))
      let target = "\(call.service) \(call.target)"
      guard target.hasSuffix(".fifo") else { return Effect(target: target, content: content, repetition: .harmless) }
      return Effect(target: target, content: content, key: key(in: entry.fields) ?? content)
    }
  }

  private static func key(in members: [JSONValue.Member]) -> String? {
    members.first {
      let name = String(decoding: $0.name, as: UTF8.self).lowercased()
      return (name.contains("idempoten") || keyNames.contains(name)) && $0.value != .null && $0.value.text != ""
    }?.value.compact
  }

  /// Long or binary content is known by its digest.
  static func text(_ bytes: [UInt8]) -> String {
    (bytes.count <= contentBytesMax ? String(validating: bytes, as: UTF8.self) : nil) ?? Hash64.hash(bytes).digits(16)
  }
}
