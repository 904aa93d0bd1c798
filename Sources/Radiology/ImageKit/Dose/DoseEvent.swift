internal import Bytes
internal import Digests
internal import Items

/// One irradiation event as one report tells it (PS3.16, TID 10003 and 10013), or a note about a faulty report.
struct DoseEvent {
  static let ctCode = "113819"
  static let projectionCode = "113706"
  private static let localizerCode = "113805"
  private static let phantoms = ["113690": "HEAD", "113691": "BODY"]
  /// SNOMED's old and new codes for a side and for a breast.
  private static let sides = [
    "G-A101": "LEFT", "7771000": "LEFT", "T-04030": "LEFT", "80248007": "LEFT",
    "G-A100": "RIGHT", "24028007": "RIGHT", "T-04020": "RIGHT", "73056007": "RIGHT",
  ]

  let reportUID: String
  /// DICOM's date and time, which sort as text.
  let reportedAt: String
  /// Of the report's times from UTC, if it says so.
  let offset: String?
  var started: DeviceTime?
  var uid = ""
  /// By the name of the item's attribute, like `doses`.
  var labels: [String: String] = [:]
  var doses: [String: Number] = [:]
  var problems: [String] = []

  static func digest(_ parts: [String]) -> String {
    Array(SHA256.hash(Array(parts.joined(separator: "\n").utf8)).prefix(12)).hexadecimal
  }

  var attributes: [String: AttributeValue] {
    var texts = labels
    texts["eventUid"] = uid
    texts["reportUid"] = reportUID
    texts["reportedAt"] = reportedAt
    texts["problem"] = problems.isEmpty ? nil : problems.joined(separator: "; ")
    return texts.mapValues(AttributeValue.text).merging(doses.mapValues(AttributeValue.number)) { $1 }
  }

  /// Equal for two events that differ only in their UID and their report.
  var content: [String] { (labels.map { "\($0)=\($1)" } + doses.map { "\($0)=\($1)" }).sorted() + problems }

  /// A later report corrects an earlier one, unless it has fewer usable doses.
  func replaces(_ other: Self) -> Bool {
    (doses.count, reportedAt, reportUID) > (other.doses.count, other.reportedAt, other.reportUID)
  }

  mutating func start(at moment: DeviceTime?) {
    guard let moment else { return }
    started = moment
    labels["eventDate"] = moment.date
    labels["eventTime"] = moment.time
  }

  mutating func read(_ container: DICOMSet) {
    let contents = container.contents()
    func item(_ codes: String...) -> DICOMSet? { codes.compactMap { contents[$0]?.first }.first }
    let isCT = container.conceptName?.codeValue == Self.ctCode
    let (type, phantom) = (item("113820", "113721")?.codedValue, item("113835")?.codedValue)
    uid = item("113769")?.uidValue ?? ""
    labels["kind"] = isCT ? "CT" : item("111631") == nil ? "PROJECTION" : "MAMMOGRAPHY"
    labels["protocol"] = item("125203")?.textValue
    labels["targetRegion"] = item("123014", "T-D0005", "91723000")?.codedValue?.codeMeaning
    labels["eventType"] = type?.codeMeaning
    labels["phantom"] = Self.phantoms[phantom?.codeValue ?? ""] ?? phantom?.codeMeaning
    labels["laterality"] = Self.sides[item("G-C171", "272741003")?.codedValue?.codeValue ?? ""]
    start(at: DeviceTime(item("111526")?.dateTimeValue, offset: offset))
    for quantity in DoseQuantity.all { read(quantity, from: contents[quantity.code] ?? []) }
    let hasDose = DoseQuantity.all.contains { $0.totalCode != nil && doses[$0.attribute] != nil }
    // The standard asks for no dose of a localizer.
    if !hasDose, problems.isEmpty, type?.codeValue != Self.localizerCode { problems.append("the event states no dose") }
  }

  private mutating func read(_ quantity: DoseQuantity, from items: [DICOMSet]) {
    do throws(DoseQuantity.Unusable) {
      let values = Set(try items.map(quantity.value).compactMap { $0 })
      guard values.count <= 1 else { throw .init(reason: "\(quantity.name) has several values") }
      doses[quantity.attribute] = values.first
    } catch {
      problems.append(error.reason)
    }
  }
}
