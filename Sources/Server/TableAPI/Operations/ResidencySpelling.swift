internal import Catalog
internal import DataAPI
internal import Items
internal import Settings

/// Finds a misspelt attribute in a region's rule. A table has no list of its attributes, so only its items can tell.
struct ResidencySpelling {
  private let region: String
  /// The withheld attributes that no item had so far, each with a similar name that would reach the region.
  private var unmatched: [(name: String, similar: String?)]
  /// Names that cannot be meant, or that were compared already.
  private var known: Set<String>
  private var pagesLeft = 16

  private static let knownMax = 2_000
  private static let nameBytesMax = 255

  init(_ rule: Residency.Rule, _ definition: TableDefinition) {
    region = rule.region
    unmatched = rule.attributes.filter { $0.treatment != .keep }.map { (Self.text($0.name), nil) }
    known = Set((rule.attributes.map(\.name) + definition.attributes.map(\.name)).map(Self.text))
  }

  var wantsMore: Bool { !unmatched.isEmpty && pagesLeft > 0 }

  mutating func see(page: [EncodedItem]) {
    pagesLeft -= 1
    for item in page where !unmatched.isEmpty {
      for element in (try? item.decode())?.elements ?? [] { see(Self.text(element.name)) }
    }
  }

  var refusal: APIError? {
    for case (let typed, let meant?) in unmatched {
      return .validation(
        "The residency rule for \(region) withholds '\(typed)', but the items that were read have only '\(meant)'. "
          + "Correct the rule, or list '\(meant)' under 'keep' if that region may have it. Then restart the nodes.")
    }
    return nil
  }

  private static func text(_ name: [UInt8]) -> String { String(decoding: name, as: UTF8.self) }

  private mutating func see(_ name: String) {
    unmatched.removeAll { $0.name == name }
    guard name.utf8.count <= Self.nameBytesMax, known.count < Self.knownMax, known.insert(name).inserted else { return }
    for index in unmatched.indices where NearestName.isSlip(unmatched[index].name, for: name) {
      unmatched[index].similar = name
    }
  }
}
