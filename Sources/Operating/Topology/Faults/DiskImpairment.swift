internal import Items

/// What is wrong with the disk of a node.
package struct DiskImpairment: Equatable, Sendable, Decodable {
  /// The node.
  package var name: String
  /// No file gets longer.
  package var isFull = false
  /// By how much each sync takes longer.
  package var syncDelayMs = 0

  static let syncDelayMsMax = 60_000

  var isWhole: Bool { self == DiskImpairment(name: name) }

  /// For people.
  package var text: String {
    let parts = [isFull ? "full" : nil, syncDelayMs > 0 ? "slow by \(syncDelayMs) ms a sync" : nil]
    return "\(name)'s disk is " + parts.compactMap { $0 }.joined(separator: " and ")
  }

  /// What its node is told.
  var order: JSONValue { .members(["full": .bool(isFull), "syncDelayMs": .integer(syncDelayMs)]) }

  var json: JSONValue {
    .members(["name": .text(name), "full": .bool(isFull), "syncDelayMs": .integer(syncDelayMs)])
  }

  private enum CodingKeys: String, CodingKey {
    case name, syncDelayMs
    case isFull = "full"
  }

  package init(name: String, isFull: Bool = false, syncDelayMs: Int = 0) {
    (self.name, self.isFull, self.syncDelayMs) = (name, isFull, syncDelayMs)
  }
}
