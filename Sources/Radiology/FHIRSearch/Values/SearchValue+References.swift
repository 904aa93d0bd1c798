internal import FHIRModel
internal import Items

extension SearchValue {
  static func reference(in node: FHIRNode) -> Self? {
    if let canonical = node.value.utf8 {
      let parts = canonical.split(separator: UInt8(ascii: "|"), maxSplits: 1).map(Array.init)
      guard let url = parts.first else { return nil }
      let isRelative = !url.contains(UInt8(ascii: ":"))
      var value = (isRelative ? Self(address: String(decoding: url, as: UTF8.self)) : nil) ?? Self(key: url)
      if parts.count > 1 { value.text = parts[1] }
      return value
    }
    let link = ResourceKey(of: node.value)?.description ?? (node.value["reference"] ?? node.value["url"])?.text
    return link.map { Self(address: $0) ?? Self(key: Array($0.utf8)) }
  }

  /// Reads `[BASE/]TYPE/ID[/_history/VERSION]`.
  init?(address: String) {
    guard let target = ResourceKey(reference: address) else { return nil }
    let slash = UInt8(ascii: "/")
    let parts = Array(address.utf8).split(separator: slash, omittingEmptySubsequences: false)
    let hasVersion = parts.dropLast().last?.elementsEqual("_history".utf8) == true
    let base = Array(parts.dropLast(hasVersion ? 4 : 2).joined(separator: [slash]))
    self.init(
      key: Array(target.id.utf8), scope: Self.scope(base), text: hasVersion ? parts.last.map(Array.init) : nil,
      detail: Array(target.type.utf8))
  }
}
