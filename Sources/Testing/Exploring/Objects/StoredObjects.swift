internal import Bytes
internal import Client
internal import Items
internal import ObjectStores

/// The objects in the mock of S3, as far as its calls have passed through Gantry. Pure.
///
/// An object is recorded like an item, with its bucket and key as the key, and with the one attribute `content`.
struct StoredObjects: Sendable {
  static let service = "s3"

  /// By `bucket/key`.
  private var contents: [String: String] = [:]
  /// Also those that were deleted since.
  private(set) var everStored: Set<String> = []

  var names: Set<String> { Set(contents.keys) }

  /// - Parameter call: one that the mock has accepted.
  @discardableResult mutating func apply(_ call: ObjectCall) -> [VersionChange] {
    let content: String?
    switch call.action {
    case .reads, .uploadsPart: return []
    case .stores(let text): content = text
    case .copies(let source): content = contents[source] ?? "copied"
    case .deletes: content = nil
    }
    if content != nil { everStored.formUnion(call.names) }
    return call.names.compactMap { name in
      let old = exchange(&contents[name], with: content)
      guard old != content else { return nil }
      return VersionChange(item: Self.item(name), old: old.map(Self.version), new: content.map(Self.version))
    }
  }

  static func item(_ name: String) -> ItemName {
    ItemName(table: service, key: .members(["object": .members(["S": .text(name)])]))
  }

  private static func version(_ content: String) -> JSONValue { .members(["content": .members(["S": .text(content)])]) }
}

/// What a request to S3 does with objects.
struct ObjectCall {
  enum Action {
    case reads, uploadsPart, deletes
    case stores(String)
    case copies(from: String)
  }

  let action: Action
  /// Each is `bucket/key`.
  let names: [String]

  /// Members of the query that name a part of an object or a bucket in its place.
  private static let subresources = ["acl", "tagging", "retention", "legal-hold", "restore", "select", "attributes"]

  /// Nil for another service, and for calls about buckets, tags or rights.
  init?(_ call: ServiceCall) {
    let query = call.parameters
    guard call.service == StoredObjects.service, !Self.subresources.contains(where: { query.member($0) != nil }) else {
      return nil
    }
    let request = call.request
    let path = Self.decoded(call.path)
    if request.method == "POST", query["delete"] != nil {
      action = .deletes
      names = XMLText(request.body).elements("Key").map { "\(call.target)/\($0.text)" }
      return
    }
    guard path.split(separator: "/").count > 1 else { return nil }
    let isOfUpload = query["uploadId"] != nil || query["uploads"] != nil
    switch request.method {
    case "GET", "HEAD": action = .reads
    // The list of parts holds their digests.
    case "POST" where query["uploadId"] != nil: action = .stores(Effect.text(request.body))
    case _ where isOfUpload: action = .uploadsPart
    case "PUT":
      let source = request.header("x-amz-copy-source").map { Self.decoded(String($0.prefix { $0 != "?" })) }
      action = source.map { .copies(from: $0) } ?? .stores(Effect.text(request.body))
    case "DELETE": action = .deletes
    default: return nil
    }
    names = query["uploads"] != nil || query["partNumber"] != nil ? [] : [path]
  }

  /// In a path, `+` is no space.
  private static func decoded(_ path: String) -> String {
    PercentText.decoded(String(path.drop { $0 == "/" }).replacing("+", with: "%2B"))
  }
}
