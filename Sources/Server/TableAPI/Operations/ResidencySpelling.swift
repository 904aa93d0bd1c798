internal import Catalog
internal import DataAPI
internal import Items

/// Finds a misspelt attribute in a region's rule. A table has no list of its attributes, so only its items can tell.
struct ResidencySpelling {
  private let region: String
  /// The withheld attributes that no item had so far, each with a similar name that would reach the region.
  private var unmatched: [(name: [UInt8], similar: [UInt8]?)]
  /// Names that cannot be meant, or that were compared already.
  private var known: Set<[UInt8]>
  private var pagesLeft = 16

  private static let knownMax = 2_000
  private static let nameBytesMax = 255

  init(_ rule: Residency.Rule, _ definition: TableDefinition) {
    region = rule.region
    unmatched = rule.attributes.filter { $0.treatment != .keep }.map { ($0.name, nil) }
    known = Set(rule.attributes.map(\.name) + definition.attributes.map(\.name))
  }

  var wantsMore: Bool { !unmatched.isEmpty && pagesLeft > 0 }

  mutating func see(page: [EncodedItem]) {
    pagesLeft -= 1
    for item in page where !unmatched.isEmpty {
      for element in (try? item.decode())?.elements ?? [] { see(element.name) }
    }
  }

  var refusal: APIError? {
    for case (let name, let similar?) in unmatched {
      let (typed, meant) = (String(decoding: name, as: UTF8.self), String(decoding: similar, as: UTF8.self))
      return .validation(
        "The residency rule for \(region) withholds '\(typed)', but the items that were read have only '\(meant)'. "
          + "Correct the rule, or list '\(meant)' under 'keep' if that region may have it. Then restart the nodes.")
    }
    return nil
  }

  private mutating func see(_ name: [UInt8]) {
    unmatched.removeAll { $0.name == name }
    guard name.count <= Self.nameBytesMax, known.count < Self.knownMax, known.insert(name).inserted else { return }
    for index in unmatched.indices where Self.isSlip(unmatched[index].name, for: name) {
      unmatched[index].similar = name
    }
  }

  /// A wrong case or separator, a wrong or swapped letter, or a path into the attribute. The sink judges its rules alike.
  private static func isSlip(_ typed: [UInt8], for name: [UInt8]) -> Bool {
    let plain = [typed, name].map { String(decoding: $0, as: UTF8.self).lowercased().filter { !"_- ".contains($0) } }
    return typed.starts(with: name + ".".utf8)
      || abs(plain[0].count - plain[1].count) <= 2
        && plain[0].difference(from: plain[1]).count <= min(2, name.count - 1)
  }
}
