internal import Glibc
package import OS
internal import ServiceKit
public import Settings

/// The keys `archive`, `buckets` and `kinesis` of a topology, or of one of its regions.
struct StoreChoices: Sendable {
  var archive: ArchiveSettings?
  var isArchiveOff: Bool = false
  var buckets: StorePlace?
  var kinesis: KinesisSettings?

  static let archiveKey: SettingKey = SettingKey(
    "archive", .any("off, {folder} or {endpoint, bucket, prefix, region, keyFile}"),
    default: "archive.d in the cluster's folder",
    "Where backups are kept. If this is a top-level key, each region gets its own subfolder.")
  static let bucketsKey: SettingKey = SettingKey(
    "buckets", StorePlace.bucketsKey.kind, default: "buckets.d/REGION in the cluster's folder",
    StorePlace.bucketsKey.meaning)
}

extension StoreChoices {
  init(_ section: SettingsSection) throws(SettingsError) {
    self.init()
    isArchiveOff = (try? section.text("archive")) == "off"
    archive = isArchiveOff ? nil : try ArchiveSettings.read(section, keys: ArchiveSettings.placeKeys)
    if let place: StorePlace = archive?.place { archive?.place = place.absolute }
    buckets = try StorePlace.buckets(section)?.absolute
    kinesis = try KinesisSettings.read(section)
    if let file = kinesis?.keyFile { kinesis?.keyFile = Files.resolvedParents(file) }
  }
}

extension Topology {
  /// Where a region keeps its backups. Nil with `archive: off`.
  public func archive(of region: String, in folder: DataFolder) -> ArchiveSettings? {
    let own: StoreChoices = clusters.first { $0.name == region }?.stores ?? StoreChoices()
    if own.isArchiveOff || (own.archive == nil && stores.isArchiveOff) { return nil }
    let named = own.archive ?? stores.archive?.part(region)
    var settings = folder.defaultArchive(of: region)
    if folder.isTrial {
      settings.origin = named ?? folder.trialSource?.defaultArchive(of: region)
    } else {
      settings = (named ?? settings).claimed(by: folder.claimant(of: region))
    }
    settings.encryption = withKeys(in: folder).encryption ?? folder.nodesMasterKey
    return settings
  }

  func buckets(of region: Region, in folder: DataFolder) -> StorePlace {
    region.stores.buckets ?? stores.buckets ?? .folder("\(folder.bucketsPath)/\(region.name)")
  }

  func kinesis(of region: Region) -> KinesisSettings? { region.stores.kinesis ?? stores.kinesis }

  /// The folders are made at their first use. A file in the way would show only then.
  package func checkStoreFolders(in folder: DataFolder) throws(CommandError) {
    for region: Region in regions {
      var places: [(String, StorePlace?)] = [
        ("archive", archive(of: region.name, in: folder)?.place), ("buckets", buckets(of: region, in: folder)),
      ]
      places += documentTiers(in: folder).values.map { ("tiers", $0.place) }
      for (key, place) in places {
        guard case .folder(let path)? = place, access(path + "/", F_OK) != 0, errno == ENOTDIR else { continue }
        throw CommandError(
          "'\(key)' needs the folder \(path), but a file is in the way; move it, or name another folder")
      }
    }
  }

  /// For a start whose nodes are all empty, although they have served.
  package func warningOfLostData(in folder: DataFolder) -> String? {
    guard hasEmptyNodes(in: folder) else { return nil }
    guard (try? ClusterState.load(folder))?.isLoaded == true else { return nil }
    return "warning: no node has data, although this cluster had some. Are the disks mounted? The cluster starts empty"
  }

  /// The folder may belong to another topology, whose nodes have other names. These count too.
  private func hasEmptyNodes(in folder: DataFolder) -> Bool {
    folder.nodesWithData(self).isEmpty && !folder.lastSettings.contains { folder.hasData($0.name) }
  }

  package func hasEmptyNodes(of region: String, in folder: DataFolder) -> Bool {
    let planned = regions.first { $0.name == region }?.nodes ?? []
    let started = folder.lastSettings.filter { $0.settings.region == region }.map(\.name)
    return !(planned + started).contains(where: folder.hasData)
  }

  /// In the first region, where the tables are made.
  var isArchiveOff: Bool {
    guard let first = regions.first?.stores else { return false }
    return first.isArchiveOff || (first.archive == nil && stores.isArchiveOff)
  }

  /// A place that regions share would hold what a residency rule withholds from one of them.
  func checkStores(_ section: SettingsSection) throws(SettingsError) {
    for (index, region) in regions.enumerated() {
      let earlier: [StoreChoices] = regions[..<index].map(\.stores)
      if let own: ArchiveSettings = region.stores.archive, earlier.contains(where: { $0.archive == own }) {
        throw section.refusal(of: "regions", "gives two regions the same archive; give each a folder or prefix")
      }
    }
    if isArchiveOff, let table = tables.first(where: { $0.definition.recoveryDays != nil }) {
      throw section.refusal(of: "tables", "asks for recovery of \(table.name), which needs the archive that is off")
    }
    try checkDocumentStores(section)
    guard !residency.isEmpty else { return }
    let advice: String = "would be shared by regions with residency rules; give each region its own"
    if stores.buckets != nil { throw section.refusal(of: "buckets", advice) }
    if stores.kinesis != nil { throw section.refusal(of: "kinesis", advice) }
    if case .s3 = stores.archive?.place { throw section.refusal(of: "archive", advice) }
  }
}

extension DataFolder {
  /// Outside the folders of the nodes, so that it outlives them.
  public var archivePath: String { "\(path)/archive.d" }
  package var bucketsPath: String { "\(path)/buckets.d" }

  fileprivate func defaultArchive(of region: String) -> ArchiveSettings {
    ArchiveSettings(place: .folder(archivePath)).part(region)
  }
}
