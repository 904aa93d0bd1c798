internal import Bytes
internal import Digests
package import DocumentKit
package import ImageKit
internal import OS

package typealias DatastoreRow = Shelf<DatastoreRecord>.Row
package typealias StudyRow = Shelf<StudyRecord>.Row
package typealias SeriesRow = Shelf<SeriesRecord>.Row
package typealias InstanceRow = Shelf<InstanceRecord>.Row

package struct DatastoreRecord: Codable, Sendable {
  package static let shelf = Shelf<Self>("datastores")

  package let name: String
  package let createdAtMs: Int
  package var deletedAtMs: Int?
  package var tags: [String: String]?
  /// Kept and shown, without effect.
  package var kmsKeyArn: String?
  /// Of this record as it was asked for. It tells a repeated request from another with the same token.
  package var requestDigest: String?
  /// It may be deleted only at 0.
  package internal(set) var studyCount = 0

  package init(name: String, createdAtMs: Int) { (self.name, self.createdAtMs) = (name, createdAtMs) }
}

package struct StudyPlace: Codable, Hashable, Sendable {
  package let datastore: String
  package let uid: String

  package init(datastore: String, uid: String) { (self.datastore, self.uid) = (datastore, uid) }

  /// A study is one partition, so one entry of a shard's log adds an instance.
  func shelf<Value>(_ kind: String) -> Shelf<Value> { Shelf("study/\(datastore)/\(uid)", prefix: "\(kind)/") }

  var study: Shelf<StudyRecord> { shelf("study") }
  var series: Shelf<SeriesRecord> { shelf("series") }
  /// By the name of a rejected instance: the image set that has the note.
  var rejections: Shelf<SeriesPlace> { shelf("rejected") }
}

/// Its row has the attributes of patient and study from the first instance. Three lists have copies.
package struct StudyRecord: Codable, Sendable {
  package let place: StudyPlace
  var identity: StudyIdentity?

  /// The names on all lists are `DATE/UID`.
  static func list(of datastore: String) -> Shelf<Self> { Shelf("studies/\(datastore)") }

  static func list(of datastore: String, with tag: DICOMTag, _ value: String) -> Shelf<Self> {
    Shelf("studies/\(datastore)/\(tag)/\(SHA256.hash(Array(value.utf8)).hexadecimal)")
  }
}

/// A series is also an image set. Its row has the attributes of patient, study and series from the first instance.
package struct SeriesRecord: Codable, Sendable {
  package static let summaryTags = DICOMTag.ofPatient + DICOMTag.ofStudy + DICOMTag.ofSeries

  package internal(set) var place: SeriesPlace
  package let createdAtMs: Int
  package internal(set) var updatedAtMs: Int
  /// The row is written before the first file, and is hidden until then.
  package internal(set) var instanceCount = 0
  package internal(set) var frameCount = 0
  /// The first instance for each distinct statement about contrast, by its digest.
  var contrastInstances: [String: String] = [:]
  var hasStructuredReports = false
  /// Whether it is on the shelf ``SeriesPlace/changed``.
  package internal(set) var isChanged = true
  /// The instances with ``InstanceRecord/isLost``.
  var lostCount: Int?
  var latestVersion: ImageSetVersion?
  /// The row's attributes without ``SeriesPlace/edits``, as JSON. Nil if there are none.
  var uneditedSummary: String?
  /// A rise fails the writers that have claimed a UID or written a file before it.
  var epoch: Int?
  /// Instances were removed on purpose, and the department's table may not know it yet.
  package internal(set) var hasShrunk: Bool?
  var hasFormerInstances: Bool?

  package var intactCount: Int { instanceCount - (lostCount ?? 0) }
  package var version: ImageSetVersion { latestVersion ?? ImageSetVersion(number: 1, status: .created) }
  /// All its instances were rejected or removed, but it keeps their files.
  package var isWithdrawn: Bool { instanceCount == 0 && hasFormerInstances == true }
  package var isShown: Bool { instanceCount > 0 && !isUnfinished }
  /// It waits for its first instance, or for the end of the copy that makes it.
  var isUnfinished: Bool { version.status == .copying || (instanceCount == 0 && !isWithdrawn) }
}

package struct ImageSetVersion: Codable, Sendable {
  /// What has made the version. The raw values are stored, and are those of HealthImaging.
  package enum Status: String, Codable, Sendable {
    case created = "CREATED"
    case updated = "UPDATED"
    case copying = "COPYING"
    case copied = "COPIED"
  }

  package let number: Int
  package internal(set) var status: Status
  package internal(set) var isForced: Bool?

  /// Names sort as their numbers do.
  static func name(of number: Int) -> String { UInt64(clamping: number).digits(16) }
}

package struct SeriesPlace: Codable, Sendable {
  /// By image set: what the department's table does not know yet.
  static let changed = Shelf<Self>("changed")
  /// By due time: image sets whose files and instances must go.
  static let garbage = Shelf<Self>("garbage")

  package let study: StudyPlace
  package let uid: String
  /// Random, so a series that is deleted and sent again shares nothing with the old one.
  package let imageSet: String
  /// A copy is no series of its study. Only its id finds it there.
  var isCopy: Bool?
  /// They hold for every instance. Only the place in a series' record has them, so its readers show that version.
  package internal(set) var edits: AttributeEdits?

  /// By image set: the finished copies.
  static func copies(in datastore: String) -> Shelf<Self> { Shelf("copies/\(datastore)") }

  /// By image set. A deleted one stays until its garbage is gone.
  static func all(in datastore: String) -> Shelf<Self> { Shelf("sets/\(datastore)") }

  package static func newID() -> String { (0..<16).map { _ in UInt8.random(in: 0...255) }.hexadecimal }

  package var isPrimary: Bool { isCopy != true }
  /// Of its row, and in DICOMweb's addresses.
  package var name: String { isPrimary ? uid : imageSet }

  /// For other shelves. They outlast a deletion, so they must have no attributes.
  var pointer: Self { Self(study: study, uid: uid, imageSet: imageSet, isCopy: isCopy) }

  var instances: Shelf<InstanceRecord> { study.shelf("instance/\(imageSet)") }
  /// The rows that were replaced, removed or rejected. Their names begin with those of the instances.
  var formerInstances: Shelf<InstanceRecord> { study.shelf("former/\(imageSet)") }
  /// The series' row as it was at the end of each earlier version.
  var versions: Shelf<SeriesRecord> { study.shelf("version/\(imageSet)") }
  var filePrefix: String { "instances/\(study.datastore)/\(imageSet)/" }
  /// No lifecycle rule of ours moves these.
  var detailsPrefix: String { "metadata/\(study.datastore)/\(imageSet)/" }

  func formerRows(of name: String) -> Shelf<InstanceRecord> { study.shelf("former/\(imageSet)/\(name)") }

  func fileKey(_ instance: InstanceRecord) -> String { "\(filePrefix)\(instance.fileName).dcm" }
  func detailsKey(_ instance: InstanceRecord) -> String { "\(detailsPrefix)\(instance.fileName).zst" }
}

/// Its row has the packed ``InstanceDetails``, unless they are too large for an item.
package struct InstanceRecord: Codable, Sendable {
  package internal(set) var uid: String
  /// The SHA-256 of the stored file.
  let digest: String
  let fileBytes: Int
  let detailsBytes: Int
  let packedBytes: Int
  /// The CRC-32C of the packed details. Records of earlier releases lack it.
  let detailsChecksum: UInt32?
  package let syntax: String
  package let frameCount: Int
  /// A repair has not found its file. The next instance with this UID replaces it.
  var isLost: Bool?
  /// Records of earlier releases lack it.
  var receivedAtMs: Int? = EpochTime.nowMs
  /// That of its series when the file was written. So the removal of a deleted file spares the same file, sent again.
  var epoch: Int?
  /// Those of its series win over these.
  var edits: AttributeEdits?
  /// The first version that has this row. Nil stands for 1.
  var firstVersion: Int?
  /// Of a former row: the last version that has it. It is 0 if the instance was rejected before it came.
  var lastVersion: Int?

  var name: String { Self.name(of: uid) }
  var fileName: String { digest + (epoch.map { "-\($0)" } ?? "") }

  func belongs(to version: Int) -> Bool { version >= (firstVersion ?? 1) && version <= (lastVersion ?? .max) }

  /// 24 hexadecimal digits. The id of an image frame has room for these and a number, but not for a UID.
  static func name(of uid: String) -> String { Array(SHA256.hash(Array(uid.utf8)).prefix(12)).hexadecimal }
}

extension Shelf.Row where Value == InstanceRecord {
  /// False if they are an object that may be lost.
  var hasDetails: Bool { value.isLost != true || !attachment.isEmpty }
}

extension Shelf.Row where Value == StudyRecord {
  /// As they were sent. Answers take those of ``ShownStudy``.
  package func attributes() throws -> DICOMSet { try DICOMSet(parsing: attachment) }

  /// Where its copies are. The lists go by the present numbers.
  func entries() throws -> [(list: Shelf<StudyRecord>, name: String)] {
    let shown = try value.identity.coerced(attributes())
    let place = value.place
    let date = (shown.text(.studyDate) ?? "").filter { $0.isASCII && $0.isNumber }
    let lists = ImageIndex.listedTags.compactMap { tag in
      shown.text(tag).map { StudyRecord.list(of: place.datastore, with: tag, $0) }
    }
    let name = "\(date.count == 8 ? date : "00000000")/\(place.uid)"
    return (lists + [StudyRecord.list(of: place.datastore)]).map { ($0, name) }
  }
}

extension Shelf.Row where Value == SeriesRecord {
  package func attributes() throws -> DICOMSet { try DICOMSet(parsing: attachment) }

  package func uneditedAttributes() throws -> DICOMSet {
    try DICOMSet(parsing: value.uneditedSummary.map { Array($0.utf8) } ?? attachment)
  }
}
