internal import Environment

/// A part of a region's archive. The raw values are stored, and `--without` takes them.
package enum ArchivedStore: String, Codable, CaseIterable, Sendable {
  case tables, backups, documents, postgres, audit

  /// How the names of its objects begin.
  var prefix: String { self == .tables ? "archives/" : "\(rawValue)/" }

  /// Those that have any object. Blocks.
  static func present(in store: any ObjectStore) throws -> [ArchivedStore] {
    try allCases.filter { try !store.list(prefix: $0.prefix, after: nil, limit: 1).isEmpty }
  }
}
