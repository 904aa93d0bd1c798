/// Where a region keeps its backups. Its nodes and coordinators must have the same.
public struct ArchiveSettings: Equatable, Sendable, CustomStringConvertible {
  public var place: StorePlace
  /// Nil for a folder.
  public var bucket: String?
  /// How the names of objects begin in the bucket: empty, or with `/` at the end.
  public var prefix: String
  /// Nil if objects are not sealed.
  public var encryption: MasterKeySource?
  /// With it, the store takes writes only while that cluster owns the region's archive.
  package var claimant: ArchiveClaimant?
  /// At most one. A struct cannot hold itself.
  private var origins: [ArchiveSettings] = []

  /// In a trial: the real archive, which is only read. It has this one's master key.
  package var origin: ArchiveSettings? {
    get {
      origins.first.map {
        ArchiveSettings(place: $0.place, bucket: $0.bucket, prefix: $0.prefix, encryption: encryption)
      }
    }
    set { origins = newValue.map { [ArchiveSettings(place: $0.place, bucket: $0.bucket, prefix: $0.prefix)] } ?? [] }
  }

  public static let key: SettingKey = SettingKey(
    "archive", .any("{folder} or {endpoint, bucket, prefix, region, keyFile}, each also with encryption"),
    default: "null", "Where the region keeps backups; the same for all its processes. Without it, backups are refused.")

  /// Without `encryption`, which a topology has once for everything.
  public static let placeKeys: [SettingKey] =
    StorePlace.keys + [
      SettingKey("bucket", .text("a bucket's name"), default: "none", "The bucket at the endpoint. It must exist."),
      SettingKey("prefix", .text("a path in the bucket"), default: "none", "The part of the bucket to use."),
    ]

  /// Those of a process's settings file.
  public static let processKeys =
    placeKeys + [
      MasterKeySource.key, ArchiveClaimant.key,
      SettingKey("origin", key.kind, default: "null", "Set by the supervisor: the archive that a trial reads."),
    ]

  public init(place: StorePlace, bucket: String? = nil, prefix: String = "", encryption: MasterKeySource? = nil) {
    self.place = place
    self.bucket = bucket
    self.prefix = prefix
    self.encryption = encryption
  }

  /// Reads ``key`` of a section. Nil if it is not given.
  public static func read(
    _ parent: SettingsSection, keys: [SettingKey] = processKeys
  ) throws(SettingsError) -> ArchiveSettings? {
    guard let section: SettingsSection = try parent.section(key.name, keys: keys) else { return nil }
    return try ArchiveSettings(section, named: key.name, in: parent)
  }

  package init(_ section: SettingsSection, named name: String, in parent: SettingsSection) throws(SettingsError) {
    self.init(place: try StorePlace(section, named: name, in: parent), encryption: try MasterKeySource.read(section))
    claimant = try ArchiveClaimant.read(section)
    if section.has("origin"), let real = try section.section("origin", keys: Self.placeKeys) {
      origin = try ArchiveSettings(real, named: "origin", in: section)
    }
    guard case .s3 = place else { return }
    guard section.has("bucket") else { throw parent.refusal(of: name, "needs a bucket beside its endpoint") }
    let bucket: String = try section.text("bucket")
    guard BucketName.isValid(bucket) else { throw section.refusal(of: "bucket", "takes \(BucketName.form)") }
    let parts: [Substring] = section.has("prefix") ? try section.anyText("prefix").split(separator: "/") : []
    guard !parts.contains("."), !parts.contains("..") else {
      throw section.refusal(of: "prefix", "must not have '.' or '..' between slashes")
    }
    (self.bucket, prefix) = (bucket, parts.map { "\($0)/" }.joined())
  }

  /// The part of this archive that has the name: a subfolder, or a longer prefix.
  public func part(_ name: String) -> ArchiveSettings {
    var part: ArchiveSettings = self
    if case .folder(let path) = place { part.place = .folder("\(path)/\(name)") } else { part.prefix += "\(name)/" }
    part.origin = origin?.part(name)
    part.claimant?.depth += 1
    return part
  }

  package func claimed(by claimant: ArchiveClaimant?) -> ArchiveSettings {
    var claimed = self
    claimed.claimant = claimant
    return claimed
  }

  /// The place of the region's archive that a store with a claimant is a part of.
  package var whole: ArchiveSettings {
    let depth = claimant?.depth ?? 0
    guard case .folder(let path) = place else {
      let parts = prefix.split(separator: "/").dropLast(depth)
      return ArchiveSettings(place: place, bucket: bucket, prefix: parts.map { "\($0)/" }.joined())
    }
    let parts = path.split(separator: "/", omittingEmptySubsequences: false).dropLast(depth)
    return ArchiveSettings(place: .folder(parts.joined(separator: "/")))
  }

  public var description: String {
    switch place {
    case .folder(let path): path
    case .s3(let service): "s3://\(bucket ?? "")/\(prefix) at \(service.endpoint)"
    }
  }

  /// Without the claimant: nodes and coordinators know their cluster.
  var yaml: String { "archive: {\(claimed(by: nil).yamlFields)}\n" }

  /// The keys, for a mapping in braces.
  package var yamlFields: String {
    var fields: [String] = place.fields
    if let bucket { fields.append("bucket: \(SettingsValue.quoted(bucket))") }
    if !prefix.isEmpty { fields.append("prefix: \(SettingsValue.quoted(prefix))") }
    if let encryption { fields.append(String(encryption.yaml.dropLast())) }
    if let origin = origins.first { fields.append("origin: {\(origin.yamlFields)}") }
    if let claimant = claimant?.yaml { fields.append(claimant) }
    return fields.joined(separator: ", ")
  }
}
