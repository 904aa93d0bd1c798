internal import Client
internal import FHIRKit
internal import FHIRModel
internal import OS
internal import Records

/// One patient's items, and the ids of their resources.
struct ChartItems {
  /// The raw values begin sort keys.
  enum Kind: String {
    case patient = "PATIENT"
    case encounter = "ENCOUNTER"
    case order = "ORDER"
    case study = "STUDY"
    case images = "IMAGES"
    case report = "REPORT"
    case version = "VERSION"
    case document = "DOCUMENT"
  }

  static let partitionPrefix = "PATIENT#"
  static let ownerPrefix = "chart/"

  let patient: String
  /// The patients who were merged into this one.
  var origins: [String] = []
  private(set) var pageCount = 0
  private(set) var sorts: [String] = []
  private var items: [Kind: [RecordItem]] = [:]

  init(of patient: String, in table: RecordTable) async throws {
    self.patient = patient
    let isNamed = owner.utf8.count <= ChartLimits.ownerBytesMax
    var textBytes = 0
    pageCount = try await table.forEach(in: Self.partitionPrefix + patient) { item in
      guard let kind = Kind(rawValue: String(item.key.sort.prefix { $0 != "#" })) else { return }
      guard isNamed else { throw CommandError("a patient's id is too long") }
      items[kind, default: []].append(item)
      sorts.append(item.key.sort)
      for name in ["findingsText", "impressionText"] { textBytes += item[name]?.utf8.count ?? 0 }
      guard sorts.count <= ChartLimits.itemsMax, textBytes <= ChartLimits.textBytesMax else {
        throw CommandError(
          "a chart has over \(ChartLimits.itemsMax) items, or \(ChartLimits.textBytesMax >> 20) MiB of reports")
      }
    }
  }

  subscript(kind: Kind) -> [RecordItem] { items[kind] ?? [] }

  var profile: RecordItem? { self[.patient].first { $0.key.sort == RecordKey.profileSort } }
  var mergedInto: String? { profile?["mergedInto"].flatMap { $0.isEmpty || $0 == patient ? nil : $0 } }
  var owner: String { Self.ownerPrefix + PercentText.encoded(patient) }

  static func patient(ofOwner owner: String?) -> String? {
    guard let owner, owner.hasPrefix(ownerPrefix) else { return nil }
    return PercentText.decoded(String(owner.dropFirst(ownerPrefix.count)))
  }

  static func patient(ofPartition key: String?) -> String? {
    guard let key, key.hasPrefix(partitionPrefix) else { return nil }
    return String(key.dropFirst(partitionPrefix.count))
  }

  static func id(ofPatient patient: String) -> String {
    let plain = FHIRSettings.derivedPrefix + patient
    return ResourceKey.isID(plain) ? plain : id([patient])
  }

  static func id(_ parts: [String]) -> String { FHIRSettings.derivedPrefix + RecordKey.digest(parts) }

  /// It comes from the key that the item had before any merge.
  func id(of item: RecordItem) -> String { Self.id([origin(of: item), firstSort(of: item)]) }

  func origin(of item: RecordItem) -> String { origins.first { $0 == item["movedFrom"] } ?? patient }

  /// Without the suffixes that merges give to colliding keys.
  func firstSort(of item: RecordItem) -> String {
    var sort = item.key.sort
    while origin(of: item) != patient, let mark = sort.lastIndex(of: "~") {
      let stem = String(sort[..<mark])
      guard origins.contains(where: { sort == "\(stem)~\(RecordKey.digest([$0, stem]).prefix(8))" }) else { break }
      sort = stem
    }
    return sort
  }
}
