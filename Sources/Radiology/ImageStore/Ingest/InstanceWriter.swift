internal import DocumentKit
internal import ImageKit
internal import ObjectStores
internal import StoreSupport

/// Stores one instance in its image set: first the file, then the index. Each attempt gives nil if another writer was
/// quicker.
struct InstanceWriter {
  typealias Receipt = ImageIngest.Receipt

  /// Larger details become an object.
  private static let attachmentBytesMax = 64 << 10
  private static let pixelData = "7FE00010"

  private let images: Images
  private let instance: ReceivedInstance
  private let recent: RecentSeries
  private let commits: TaskTurns
  /// Where an earlier attempt has put the file.
  private var written: (place: SeriesPlace, record: InstanceRecord)?

  private var index: ImageIndex { images.index }
  private var hasLargeDetails: Bool { instance.packedDetails.count > Self.attachmentBytesMax }
  private var attachment: [UInt8] { hasLargeDetails ? [] : instance.packedDetails }

  init(_ instance: ReceivedInstance, images: Images, recent: RecentSeries, commits: TaskTurns) {
    self.instance = instance
    self.images = images
    self.recent = recent
    self.commits = commits
  }

  /// Most instances are the next slice of a series that is just arriving. This reads nothing, and gives nil for the others.
  mutating func append(to series: SeriesRow) async throws -> Receipt? {
    guard !series.value.isWithdrawn, try fits(series) else { return nil }
    do { return try await add(to: series) } catch let refusal as ImageRefusal where refusal.kind == .conflict {
      return nil
    }
  }

  mutating func store(in series: SeriesRow) async throws -> Receipt? {
    let place = series.value.place
    if try await Rejections(index: index, study: place.study).contains(instance.record.name) {
      return try await hide(in: series)
    }
    do {
      if series.value.isWithdrawn, place.isPrimary {
        try await images.keeper.requirePatient(of: place.study, in: instance)
      } else if try !fits(series), try await !hasChartsPatient(series) {
        try instance.requireSamePatient(asSeries: series.attributes())
      }
      guard let known = try await index.instance(instance.uid, of: place) else { return try await add(to: series) }
      return try await store(over: known, in: series)
    } catch let refusal as ImageRefusal {
      try await discardUnlistedFile()
      throw refusal
    }
  }

  /// A scanner knows nothing of updates, so it may go on with the patient that it first sent.
  private func fits(_ series: SeriesRow) throws -> Bool {
    if series.value.isWithdrawn || !series.value.place.isPrimary { return true }
    return try instance.hasPatient(ofSeries: series.attributes())
      || instance.hasPatient(ofSeries: series.uneditedAttributes())
  }

  /// After a merge or a renaming, a scanner may go on with the patient's present identity.
  private func hasChartsPatient(_ series: SeriesRow) async throws -> Bool {
    try await instance.hasPatient(ofSeries: images.presentAttributes(of: series))
  }

  private mutating func add(to series: SeriesRow) async throws -> Receipt? {
    let place = series.value.place
    let claims = InstanceClaims(index: index, datastore: place.study.datastore)
    let name = instance.record.name
    async let isClaimed = claims.take(name, for: place)
    let record = try await write(to: series)
    guard try await isClaimed else { return nil }
    return try await list(record, in: series, replacing: nil)
  }

  private mutating func store(over known: InstanceRow, in series: SeriesRow) async throws -> Receipt? {
    let place = series.value.place
    let isSameFile = known.value.digest == instance.record.digest
    if known.value.isLost == true {
      var record = try await write(to: series)
      if isSameFile, record.edits == nil { record.edits = known.value.edits }
      return try await list(record, in: series, replacing: known)
    }
    let hasNewEdits = instance.record.edits != nil && instance.record.edits != known.value.edits
    if isSameFile, !hasNewEdits {
      // A repeat succeeds only if the store has its content. Writing it again mends a file that was lost.
      try await write(known.value, to: place)
      return Receipt(series, isRepeat: true)
    }
    let details = try await images.storedDetails(of: known, in: place)
    if !isSameFile, known.value.frameCount > 0 || !instance.completes(details) {
      let file = try await images.storedFile(of: known, in: place)
      if !hasNewEdits, try await images.codec.areEqual(file, instance.file) {
        try await discardUnlistedFile()
        return Receipt(series, isRepeat: true)
      }
      try await requireCorrection(of: file, details)
    }
    let former = try details.attributes().edited(by: known.value.edits)
    return try await list(write(to: series), in: series, replacing: known, correcting: former)
  }

  /// Other pixels make another image, which needs its own UID (PS3.3, C.7.6.1.1.2).
  private func requireCorrection(of file: StoredDICOM, _ details: InstanceDetails) async throws {
    func refusal(_ difference: String) -> ImageRefusal {
      ImageRefusal(.conflict, "this instance is stored with \(difference); delete it, or use a new SOPInstanceUID")
    }
    if try details.attributes().text(.sopClassUID) != instance.classUID { throw refusal("another SOPClassUID") }
    if instance.warning != nil, instance.isCut(from: details) { throw refusal("more content") }
    if try instance.hasSameFrames(as: details) { return }
    do {
      if let pixels = try await images.codec.value(at: Self.pixelData, in: file),
        try await pixels == images.codec.value(at: Self.pixelData, in: instance.file)
      {
        return
      }
    } catch is ImageRefusal {
      // Pixels that we cannot decode equal only their own code streams.
    }
    throw refusal("other pixels")
  }

  /// The file is kept, because success must lose nothing.
  private mutating func hide(in series: SeriesRow) async throws -> Receipt? {
    let place = series.value.place
    let former = try await formerRecords(in: place).first { $0.digest == instance.record.digest }
    if let former {
      try await write(former, to: place)
      return Receipt(series, isRepeat: true)
    }
    let record = try await write(to: series)
    return try await commit(in: series) { change, _ in
      change.addFormer(record, details: attachment, lastVersion: 0)
    }
  }

  /// - Parameter former: the attributes of `known`, if it stays in an earlier version.
  private func list(
    _ record: InstanceRecord, in series: SeriesRow, replacing known: InstanceRow?, correcting former: DICOMSet? = nil
  ) async throws -> Receipt? {
    try await commit(in: series) { change, latest in
      if let known, former != nil {
        change.beginVersion()
        change.keep(known)
      }
      change.put(record, details: attachment, replacing: known)
      instance.noteFacts(in: &change.record)
      if latest.value.isWithdrawn {
        try change.describe(instance.attributes.only(SeriesRecord.summaryTags), edits: nil)
      } else if let summary = try instance.amending(latest.uneditedAttributes(), correcting: former) {
        try change.describe(summary, edits: latest.value.place.edits)
      }
    }
  }

  /// Parallel senders of one series would fail each other's commits, so they take turns.
  private func commit(in series: SeriesRow, _ edit: (inout SeriesChange, SeriesRow) throws -> Void) async throws
    -> Receipt?
  {
    try await commits.take(series.value.place.imageSet) {
      let latest = recent.latest(series)
      guard latest.value.epoch == series.value.epoch else { return nil }
      // Since the first check, a parallel sender may have added what the series lacked of its patient.
      let isChecked = latest.attachment == series.attachment && latest.value.isWithdrawn == series.value.isWithdrawn
      guard try isChecked || fits(latest) else { return nil }
      var change = SeriesChange(latest)
      try edit(&change, latest)
      let (row, changes) = change.finished()
      guard try await index.catalogue.commit(changes, usesToken: false) else { return nil }
      recent.remember(row)
      return Receipt(row, isRepeat: false)
    }
  }

  private mutating func write(to series: SeriesRow) async throws -> InstanceRecord {
    var record = instance.record
    record.epoch = series.value.epoch
    try await write(record, to: series.value.place)
    return record
  }

  private mutating func write(_ record: InstanceRecord, to place: SeriesPlace) async throws {
    let key = place.fileKey(record)
    if let written, written.place.fileKey(written.record) == key { return }
    try await discardUnlistedFile()
    try await images.put(instance.file.bytes, at: key, type: "application/dicom", sha256: record.digest)
    if hasLargeDetails {
      try await images.put(instance.packedDetails, at: place.detailsKey(record), type: "application/zstd")
    }
    written = (place, record)
  }

  private mutating func discardUnlistedFile() async throws {
    guard let (place, record) = written.take() else { return }
    let present = try await index.instance(instance.uid, of: place)?.value
    let listed = try await formerRecords(in: place) + (present.map { [$0] } ?? [])
    guard !listed.contains(where: { $0.fileName == record.fileName }) else { return }
    for key in [place.fileKey(record), place.detailsKey(record)] { try await images.bucket.delete(key) }
  }

  private func formerRecords(in place: SeriesPlace) async throws -> [InstanceRecord] {
    var records: [InstanceRecord] = []
    try await index.catalogue.visit(place.formerRows(of: instance.record.name)) { records.append($0.value) }
    return records
  }
}
