internal import Archive
internal import Bytes
internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Digests
internal import Environment
internal import ItemFiles
internal import Items
internal import Jobs
internal import Messages
internal import ObjectStores
internal import TableAPI

/// Writes a moment of the archive, or the changes between two, in Amazon's layout. It reads nothing from the shards.
struct ExportJob: JobKind {
  let buckets: Buckets
  let archive: Archive

  var name: String { TransferKind.export.rawValue }

  func archivePoints(of record: JobRecord) -> [String] { (try? ExportProgress(record.progress))?.points ?? [] }

  func run(_ job: Jobs.CoordinatorJob) throws {
    do {
      try JobFailure.catching { try ExportRun(job, archive, buckets).run() }
    } catch let error as ArchiveError {
      guard error.kind != .unavailable else { throw JobSetback("\(error)", isOutage: true) }
      throw JobFailure(code: error.kind == .damaged ? "BackupDamaged" : "ArchiveUnreadable", message: "\(error)")
    }
  }
}

/// One attempt, from the last saved file on.
private final class ExportRun {
  /// Before compression.
  private static let fileBytes: Int = 16 << 20

  private let job: Jobs.CoordinatorJob
  private let archive: Archive
  private let bucket: any Bucket
  private var export: ExportDescription
  private var lines: ExportLines
  /// The lines of `manifest-files.json`. The job's progress has no room for them.
  private var entries: NumberedFiles
  /// The hash of the last item that was read, and how many items with that hash were read.
  private var place: (hash: UInt64, count: UInt64)

  init(_ job: Jobs.CoordinatorJob, _ archive: Archive, _ buckets: Buckets) throws {
    self.job = job
    self.archive = archive
    export = try ExportDescription(Transfer(job.record), in: buckets)
    bucket = try export.request.location.open(in: buckets)
    lines = ExportLines(isIon: export.request.format == "ION")
    entries = NumberedFiles(in: bucket, export.folder + "_unfinished/", "")
    place = (export.progress.hash, 0)
  }

  func run() throws {
    if !export.progress.hasManifests {
      try bucket.replace(export.folder + "_started", [])
      try writeData(try points())
      try writeManifests()
    }
    entries.delete(0...export.progress.files)
  }

  private func points() throws -> [RestorePoint] {
    guard export.progress.points.isEmpty else { return try export.progress.points.map { try archive.point($0) } }
    let order: TransferOrder = export.transfer.order
    let (id, toMs): (ArchiveID, UInt64) = order.toMs > 0 ? (ArchiveID(order.archive), order.toMs) : try awaitCut()
    let times: [UInt64] = export.request.period == nil ? [toMs] : [order.fromMs, toMs]
    let points: [RestorePoint] = try times.map { try archive.point(of: id, atMs: $0) }
    (export.progress.points, export.progress.toMs) = (points.map(\.token), toMs)
    try job.save(export.progress.encode())
    return points
  }

  /// Just after recovery was switched on, the first copy of a large table is still being written.
  private func awaitCut() throws -> (ArchiveID, UInt64) {
    let id: TableID = TableID(export.transfer.order.tableID)
    while true {
      guard let table: Table = try job.freshCatalog().table(id), table.definition.pointInTimeRecovery != nil else {
        throw JobFailure(
          code: "PointInTimeRecoveryUnavailableException",
          message: "The table was deleted, or its recovery was switched off, before the export could begin.")
      }
      let outcome: CallOutcome = try job.call(.procedure(AskArchive(table: id, wait: .stored)))
      if case .archive(let period?) = outcome, let kept: TableArchive = table.archive,
        period.latestMs >= job.record.startedAtMs
      {
        return (kept.id, period.latestMs)
      }
      try job.pause(milliseconds: 500)
    }
  }

  private func writeData(_ points: [RestorePoint]) throws {
    let (last, start): (RestorePoint, ArchivePosition) = (points[points.count - 1], ArchivePosition(hash: place.hash))
    let filter: ExportFilter? = try export.request.filter.map { try ExportFilter($0, of: last.table) }
    if points.count == 1 {
      let items: ArchivedItems = archive.items(at: last, after: start)
      while let item: EncodedItem = try items.next() {
        guard try isNew(items.position), filter?.admits(item) ?? true else { continue }
        try lines.add(filter?.projected(item) ?? item)
        export.progress.sizeBytes += UInt64(item.sizeBytes)
      }
    } else {
      let changes: ArchivedChanges = archive.changes(from: points[0], to: last, after: start)
      let keys: [[UInt8]] = last.table.definition.key.attributes.map(\.name).sorted { $0.lexicographicallyPrecedes($1) }
      while let change: ArchivedChange = try changes.next() {
        if try isNew(changes.position) { try add(change, keys, filter) }
      }
    }
    if lines.count > 0 || export.progress.files == 0 { try writeFile() }
  }

  /// A filter looks at the item's last image.
  private func add(_ change: ArchivedChange, _ keys: [[UInt8]], _ filter: ExportFilter?) throws {
    guard let image: EncodedItem = change.new ?? change.old, filter?.admits(image) ?? true else { return }
    func shown(_ item: EncodedItem?) -> EncodedItem? { item.map { filter?.projected($0) ?? $0 } }
    let old: EncodedItem? = export.request.view == "NEW_IMAGE" ? nil : change.old
    try lines.add(keys: image.subset(keys), old: shown(old), new: shown(change.new), timeMs: change.timeMs)
    export.progress.sizeBytes += UInt64(image.sizeBytes)
  }

  /// Counts the item that was just read, after it has written a full file. False if an earlier file has the item.
  private func isNew(_ position: ArchivePosition?) throws -> Bool {
    try job.check()
    if lines.bytes.count >= Self.fileBytes { try writeFile() }
    let hash: UInt64 = position?.hash ?? place.hash
    place = (hash, hash == place.hash ? place.count + 1 : 1)
    return hash != export.progress.hash || place.count > export.progress.taken
  }

  /// Its name and content follow from the export alone, so a successor leaves no second copy of an item.
  private func writeFile() throws {
    let (packed, count): ([UInt8], UInt64) = (Gzip.pack(lines.bytes), UInt64(lines.count))
    let (name, digest): (String, [UInt8]) = (fileName, MD5Digest.hash(packed))
    try bucket.replace(name, packed)
    entries.add { writer in
      writer.whole("itemCount", count)
      writer.member("md5Checksum", String(decoding: Base64.encode(digest), as: UTF8.self))
      writer.member("etag", digest.map { UInt64($0).digits(2) }.joined())
      writer.member("dataFileS3Key", name)
    }
    try entries.flush(count: &export.progress.files)
    (export.progress.hash, export.progress.taken) = (place.hash, place.count)
    export.progress.items += count
    try job.save(export.progress.encode())
    lines = ExportLines(isIon: export.request.format == "ION")
  }

  /// Incremental exports share one folder for their data.
  private var fileName: String {
    let letters: [Character] = Array("abcdefghijklmnopqrstuvwxyz234567")
    let hash: [UInt8] = SHA256.hash(Array("\(export.transfer.arn) \(export.progress.files)".utf8))
    let folder: String = export.request.period == nil ? export.folder : export.request.location.folder
    return
      "\(folder)data/\(String(hash[..<26].map { letters[Int($0 % 32)] })).\(export.request.format == "ION" ? "ion" : "json").gz"
  }

  /// The summary comes last: a reader that finds it may trust the rest.
  private func writeManifests() throws {
    let endedAtMs: UInt64 = export.progress.endedAtMs ?? job.wallTimeMs
    export.progress.endedAtMs = endedAtMs
    try job.save(export.progress.encode())
    let manifests: [(name: String, text: [UInt8])] = [
      ("manifest-files", try entries.joined(count: export.progress.files)),
      ("manifest-summary", export.summary(endedAtMs: endedAtMs)),
    ]
    for (name, text) in manifests {
      try bucket.replace("\(export.folder)\(name).md5", Base64.encode(MD5Digest.hash(text)))
      try bucket.replace("\(export.folder)\(name).json", text)
    }
    export.progress.hasManifests = true
    try job.save(export.progress.encode())
  }
}
