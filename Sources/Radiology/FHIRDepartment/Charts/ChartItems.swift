internal import Client
internal import FHIRKit
internal import FHIRModel
internal import OS
internal import Records

/// One patient's items, and the ids of their resources.
struct ChartItems {
  static let ownerPrefix = "chart/"

  let patient: String
  /// The patients who were merged into this one.
  var origins: [String] = []
  private(set) var pageCount = 0
  private(set) var sorts: [String] = []
  private var items: [ChartKind: [RecordItem]] = [:]

  init(of patient: String, in table: RecordTable) async throws {
    self.patient = patient
    let isNamed = Self.owner(of: patient).utf8.count <= ChartLimits.ownerBytesMax
    var textBytes = 0
    pageCount = try await table.forEach(in: RecordKey.partition(of: patient)) { item in
      guard let kind = item.key.kind, Self.isShown(item) else { return }
      guard isNamed else { throw CommandError("a patient's id is too long") }
      items[kind, default: []].append(item)
      sorts.append(item.key.sort)
      for text in [Report(item).findingsText, Report(item).impressionText] { textBytes += text?.utf8.count ?? 0 }
      guard sorts.count <= ChartLimits.itemsMax, textBytes <= ChartLimits.textBytesMax else {
        throw CommandError(
          "a chart has over \(ChartLimits.itemsMax) items, or \(ChartLimits.textBytesMax >> 20) MiB of reports")
      }
    }
  }

  /// The other items do not count towards the limits. Orders and profiles list their doubts themselves.
  private static func isShown(_ item: RecordItem) -> Bool {
    let isClosedCopy = Order(ofKind: item)?.closedCopyOf != nil
    return item.key.kind != .charge && item.key.kind != .doubt && !isClosedCopy
  }

  subscript(kind: ChartKind) -> [RecordItem] { items[kind] ?? [] }

  subscript<Schema: ChartSchema>(kind: Entity<Schema>.Type) -> [Entity<Schema>] { self[Schema.kind].map(Entity.init) }

  var profile: Patient? { self[Patient.self].first { $0.key.sort == RecordKey.profileSort } }
  var mergedInto: String? { profile?.mergedInto.flatMap { $0.isEmpty || $0 == patient ? nil : $0 } }
  var owner: String { Self.owner(of: patient) }

  static func owner(of patient: String) -> String { ownerPrefix + PercentText.encoded(patient) }

  static func patient(ofOwner owner: String?) -> String? {
    guard let owner, owner.hasPrefix(ownerPrefix) else { return nil }
    return PercentText.decoded(String(owner.dropFirst(ownerPrefix.count)))
  }

  static func id(ofPatient patient: String) -> String {
    let plain = FHIRSettings.derivedPrefix + patient
    return ResourceKey.isID(plain) ? plain : id([patient])
  }

  static func id(_ parts: [String]) -> String { FHIRSettings.derivedPrefix + RecordKey.digest(parts) }

  /// It comes from the key that the item had before any merge or move.
  func id(of entity: Entity<some ChartSchema>) -> String {
    Self.id([origin(of: entity.item), firstSort(of: entity.item)])
  }

  /// Of the items that came from another chart, but not by a merge.
  var movedIDs: [String] {
    items.values.joined().filter { Patient($0).movedFrom.map(origins.contains) == false }.map {
      Self.id([origin(of: $0), firstSort(of: $0)])
    }
  }

  /// The patient who had the item before any merge or move.
  func origin(of item: RecordItem) -> String { Patient(item).movedFrom.flatMap { $0.isEmpty ? nil : $0 } ?? patient }

  /// Without the suffixes that merges give to colliding keys.
  func firstSort(of item: RecordItem) -> String {
    var sort = item.key.sort
    while origin(of: item) != patient, let mark = sort.lastIndex(of: "~") {
      let stem = String(sort[..<mark])
      let givers = origins + [origin(of: item)]
      guard givers.contains(where: { sort == "\(stem)~\(RecordKey.digest([$0, stem]).prefix(8))" }) else { break }
      sort = stem
    }
    return sort
  }
}
