/// The tiers, in the order in which lifecycle rules move objects. The raw values are S3's names, and are stored.
package enum StorageClass: String, Codable, CaseIterable, Comparable, Sendable {
  case standard = "STANDARD"
  case infrequent = "STANDARD_IA"
  case intelligent = "INTELLIGENT_TIERING"
  case oneZone = "ONEZONE_IA"
  case instantArchive = "GLACIER_IR"
  case archive = "GLACIER"
  case deepArchive = "DEEP_ARCHIVE"

  package static let names = allCases.map(\.rawValue)
  /// By default, lifecycle rules move no smaller object. Some tiers bill at least this size.
  package static let smallObjectBytes = 128 << 10

  package var needsRestore: Bool { self == .archive || self == .deepArchive }

  package static func < (left: Self, right: Self) -> Bool { allCases.prefix { $0 != right }.contains(left) }
}
