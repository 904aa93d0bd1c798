internal import Items

/// The resources within one resource, and which of them its links have named so far.
struct ContainedResources {
  /// The index of the one that the walk is in.
  var current: Int?
  fileprivate var byID: [String: (index: Int, type: String?)] = [:]
  fileprivate var isUsed: [Bool] = []

  init(in resource: JSONValue = .null) {
    for (index, each) in (resource["contained"]?.elements ?? []).enumerated() {
      isUsed.append(false)
      if let id = each["id"]?.text, byID[id] == nil { byID[id] = (index, each["resourceType"]?.text) }
    }
  }

  mutating func note(link: ArraySlice<UInt8>) {
    guard link.first?.is("#") == true, let index = link.count == 1 ? current : byID[link.dropFirst().decoded]?.index,
      index < isUsed.count
    else { return }
    isUsed[index] = true
  }
}

extension ResourceCheck {
  mutating func reference(_ value: JSONValue, targets: [String]) {
    target(value["type"]?.text, among: targets, at: "type")
    guard case .string(let text) = value["reference"] else { return }
    var rest = text[...]
    guard rest.skip("#") else {
      let start = rest.take(while: \.isLetter).decoded
      let type = rest.skip("?") || rest.skip("/") ? start : ResourceKey(reference: text[...].decoded)?.type
      return target(type, among: targets, at: "reference")
    }
    contained.note(link: text[...])
    if let found = contained.byID[rest.decoded] {
      target(found.type, among: targets, at: "reference")
    } else if !rest.isEmpty || contained.current == nil {
      report(
        "invariant", "ref-1: A reference that starts with # needs a contained resource of that id.", at: "reference")
    }
  }

  mutating func reportUnusedResources() {
    for (index, isUsed) in contained.isUsed.enumerated() where !isUsed {
      report(
        "invariant",
        "dom-3: A contained resource needs an id of its own and a reference to it (#id), or must refer to #.",
        at: "contained[\(index)]")
    }
  }

  private mutating func target(_ type: String?, among targets: [String], at child: String) {
    guard let type, !targets.isEmpty, !targets.contains(type), Definitions.r4.isResourceType(type) else { return }
    report(
      "value", "This element cannot refer to that type. Use one of: \(targets.joined(separator: ", ")).", at: child)
  }
}
