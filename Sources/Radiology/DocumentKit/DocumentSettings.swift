package import ServiceKit
package import Settings

/// The settings file of `gantry documents`.
package struct DocumentSettings: Sendable {
  package static let defaultTable = "ris-documents"
  package static let defaultListen = "127.0.0.1:9000"

  /// A topology has these too.
  static let storeKeys = [
    SettingKey("table", .text("a table's name"), default: defaultTable, "The catalogue, with the keys PK and SK."),
    SettingKey(
      "tiers", .sections("{classes, folder} or {classes, endpoint, bucket, prefix, region, keyFile}"), default: "none",
      "Where the bytes of these storage classes lie. An entry without 'classes' takes all others."),
    SettingKey(
      "daySeconds", .decimal(unit: "s", 0.001...86_400), default: "86400", "A day of lifecycle rules and restores."),
    SettingKey(
      "keepDeletedSeconds", .integer(unit: "s", 0...86_400), default: "900",
      "How long deleted and replaced bytes stay for downloads that have begun."),
  ]

  package static let keys =
    [
      SettingKey("endpoint", .text("URL[,URL…]"), "The DynamoDB API that has the catalogue."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "us-east-1", "The region that requests are signed for."),
      SettingKey("createTable", .flag, default: "true", "Makes the catalogue if it is missing."),
      SettingKey("folder", .text("a folder"), default: "none", "For the storage classes that 'tiers' leaves out."),
    ] + ListenSettings.keys(of: "S3", default: defaultListen) + [
      SettingKey("archive", ArchiveSettings.key.kind, default: "null", "Gets a second copy of all bytes, for backups."),
      MasterKeySource.key,
      SettingKey(
        "marksFolder", .text("a folder"), default: "none",
        "Remembers the encrypted folders, so that no master key is forgotten while one is not mounted."),
    ] + storeKeys + ProcessSettings.keys(name: "documents")

  package let process: ProcessSettings
  package let endpoint: String
  /// The store reads no stream, so it needs none that can be derived.
  package let streamsEndpoint: String
  package let region: String
  package let table: String
  package let createsTable: Bool
  package let web: ListenSettings
  /// Has every storage class.
  package var tiers: [StorageClass: ArchiveSettings] = [:]
  /// The folder or bucket that each tier is a part of, for people.
  package private(set) var tierPlaces: [StorageClass: String] = [:]
  package var archive: ArchiveSettings?
  package let encryption: MasterKeySource?
  package var marksFolder: String?
  package let day: DayLength
  package let keepDeletedMs: Int

  package init(path: String) throws { try self.init(.load(path: path, keys: Self.keys)) }

  package init(_ section: SettingsSection) throws {
    process = try ProcessSettings(section)
    (endpoint, region) = (try section.text("endpoint"), try section.text("region"))
    streamsEndpoint = try section.given("streamsEndpoint") ?? section.text("endpoint")
    (table, createsTable) = (try section.text("table"), try section.flag("createTable"))
    web = try ListenSettings(section)
    day = DayLength(ms: Int((try section.decimal("daySeconds") * 1_000).rounded()))
    keepDeletedMs = try section.integer("keepDeletedSeconds") * 1_000
    encryption = try MasterKeySource.read(section)
    marksFolder = try section.given("marksFolder")
    archive = try ArchiveSettings.read(section)
    if archive?.encryption == nil { archive?.encryption = encryption }
    let (places, folder) = (try Self.places(in: section), try section.given("folder"))
    for tier in StorageClass.allCases {
      guard var place = places[tier] ?? folder.map({ ArchiveSettings(place: .folder($0)) }) else {
        throw section.refusal(of: "tiers", "has no place for \(tier.rawValue); add one, or the key 'folder'")
      }
      tierPlaces[tier] = place.description
      place.encryption = encryption
      tiers[tier] = place.part(tier.rawValue)
    }
  }

  /// The tiers, and the archive.
  package var stores: [ArchiveSettings] { (StorageClass.allCases.map { tiers[$0] } + [archive]).compactMap { $0 } }

  /// Reads the key `tiers`.
  static func places(in section: SettingsSection) throws(SettingsError) -> [StorageClass: ArchiveSettings] {
    let classes = SettingKey("classes", .texts("storage classes"), default: "[]", "The tiers that lie here.")
    var (places, rest) = ([StorageClass: ArchiveSettings](), ArchiveSettings?.none)
    for entry in try section.sections("tiers", keys: [classes] + ArchiveSettings.placeKeys) {
      let (place, names) = (try ArchiveSettings(entry, named: "tiers", in: section), try entry.texts("classes"))
      if names.isEmpty, rest != nil { throw entry.refusal(of: "classes", "may be missing in only one entry") }
      if names.isEmpty { rest = place }
      for name in names {
        guard let tier = StorageClass(rawValue: name), places.updateValue(place, forKey: tier) == nil else {
          let known = StorageClass.names.joined(separator: ", ")
          throw entry.refusal(of: "classes", "has '\(name)', but takes each of these at most once: \(known)")
        }
      }
    }
    for tier in StorageClass.allCases where places[tier] == nil { places[tier] = rest }
    return places
  }
}
