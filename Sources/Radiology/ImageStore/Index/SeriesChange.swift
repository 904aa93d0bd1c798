internal import DocumentKit
internal import ImageKit
internal import Items
internal import OS

/// One transaction on an image set. It keeps the counts in step with the instances, and does no I/O.
struct SeriesChange {
  /// An instance takes up to three items of a transaction, and two of them may be large.
  static let instancesMax = 25

  private let old: SeriesRow
  private var summary: [UInt8]
  var record: SeriesRecord
  /// Further parts of the transaction may be added.
  var others: [CatalogueChange] = []

  private var place: SeriesPlace { record.place }

  init(_ series: SeriesRow) {
    old = series
    summary = series.attachment
    record = series.value
  }

  /// Comes before the changes that belong to the new version.
  mutating func beginVersion(_ status: ImageSetVersion.Status = .updated, isForced: Bool = false) {
    let number = old.value.version.number
    let last = place.versions.row(ImageSetVersion.name(of: number), old.value, attachment: old.attachment)
    others.append(last.replacing(nil))
    record.latestVersion = ImageSetVersion(number: number + 1, status: status, isForced: isForced ? true : nil)
  }

  /// Sets the attributes of the series' row.
  mutating func describe(_ unedited: DICOMSet, edits: AttributeEdits?) throws {
    record.place.edits = edits
    record.uneditedSummary = edits == nil ? nil : unedited.json.compact
    summary = try ReceivedInstance.summary(unedited.edited(by: edits).only(SeriesRecord.summaryTags))
  }

  /// The transaction fails if the instance is rejected.
  mutating func put(_ instance: InstanceRecord, details: [UInt8], replacing known: InstanceRow?) {
    var instance = instance
    let mendsKnown = known != nil && record.version.number == old.value.version.number
    instance.firstVersion = mendsKnown ? known?.value.firstVersion : record.latestVersion?.number
    instance.lastVersion = nil
    others.append(place.instances.row(instance.name, instance, attachment: details).replacing(known))
    others.append(place.study.rejections.absence(of: instance.name))
    count(instance, 1)
    if let known { count(known.value, -1) }
  }

  mutating func remove(_ instance: InstanceRow) {
    others.append(instance.removal)
    count(instance.value, -1)
    record.hasShrunk = true
  }

  /// Keeps a row that this change replaces or removes, for the earlier versions.
  mutating func keep(_ instance: InstanceRow) {
    addFormer(instance.value, details: instance.attachment, lastVersion: old.value.version.number)
  }

  mutating func addFormer(_ instance: InstanceRecord, details: [UInt8], lastVersion: Int) {
    var instance = instance
    instance.lastVersion = lastVersion
    let name = "\(ImageSetVersion.name(of: lastVersion))/\(instance.digest)"
    others.append(place.formerRows(of: instance.name).row(name, instance, attachment: details).replacing(nil))
    record.hasFormerInstances = true
  }

  func finished() -> (row: SeriesRow, changes: [CatalogueChange]) {
    var record = record
    record.updatedAtMs = EpochTime.nowMs
    record.isChanged = true
    let row = place.study.series.row(place.name, record, attachment: summary)
    let notes = old.value.isChanged ? [] : [SeriesPlace.changed.row(place.imageSet, place.pointer).replacing(nil)]
    return (row, others + notes + [row.replacing(old)])
  }

  private mutating func count(_ instance: InstanceRecord, _ sign: Int) {
    record.instanceCount += sign
    record.frameCount += sign * instance.frameCount
    if instance.isLost == true { record.lostCount = (record.lostCount ?? 0) + sign }
  }
}
