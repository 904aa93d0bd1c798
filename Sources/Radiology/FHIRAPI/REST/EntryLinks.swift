internal import FHIRModel
internal import Items
internal import WebService

/// The names by which the entries of a transaction refer to each other.
struct EntryLinks {
  static let unknownEntry = FHIRRefusal(
    400, "not-found", "A reference to urn:uuid: needs an entry with that fullUrl, in the same transaction.")

  private var byURL: [String: ResourceKey] = [:]
  /// By `Type/id` as it was sent. Many senders leave `fullUrl` out, or do not use it.
  private var bySentKey: [String: Set<ResourceKey>] = [:]

  subscript(fullURL: String) -> ResourceKey? { byURL[fullURL] }

  mutating func add(_ entry: FHIRRequest, _ key: ResourceKey) throws {
    if let url = entry.fullURL, byURL.updateValue(key, forKey: url) ?? key != key {
      throw FHIRRefusal.invalid("Another entry has the same fullUrl.")
    }
    if let sent = entry.resource.flatMap(ResourceKey.init(of:)) { bySentKey["\(sent)", default: []].insert(key) }
  }

  /// Nil if the link stays as it is.
  func target(of link: String, isReference: Bool, in entry: FHIRRequest, _ own: ResourceKey) throws -> ResourceKey? {
    let key = try byURL[link] ?? relative(link, in: entry)
    // Any other URI may be a canonical name, or the system of a code.
    guard isReference else { return key != own && (link.hasPrefix("urn:uuid:") || key?.type == "Binary") ? key : nil }
    if key == nil, entry.place != nil, link.hasPrefix("urn:uuid:") { throw Self.unknownEntry }
    return key
  }

  private func relative(_ link: String, in entry: FHIRRequest) throws -> ResourceKey? {
    if link.utf8.contains(UInt8(ascii: ":")) { return nil }
    let base = (entry.fullURL ?? "").split(separator: "/", omittingEmptySubsequences: false).dropLast(2)
    if let key = byURL[(base + [link[...]]).joined(separator: "/")] { return key }
    guard bySentKey[link, default: []].count < 2 else {
      throw FHIRRefusal.invalid("A reference fits several entries. Refer to one by its fullUrl.")
    }
    return bySentKey[link]?.first
  }
}
