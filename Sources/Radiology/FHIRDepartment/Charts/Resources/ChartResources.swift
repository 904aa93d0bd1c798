internal import Items
internal import Records

/// Makes the resources of one chart. The same items always give the same resources.
struct ChartResources {
  typealias Make = ChartElement

  static let types = [
    "Patient", "Encounter", "ServiceRequest", "ImagingStudy", "DiagnosticReport", "DocumentReference",
  ]
  private static let linkNames: [ChartItems.Kind: String] = [
    .encounter: "encounterId", .order: "orderId", .report: "reportId",
  ]

  let chart: ChartItems
  /// The items that a link may mean.
  private var targets: [String: [RecordItem]] = [:]
  /// The items that link to a sort key.
  private var sources: [String: [ChartItems.Kind: [RecordItem]]] = [:]

  init(_ chart: ChartItems) {
    self.chart = chart
    for (kind, name) in Self.linkNames {
      for item in chart[kind] {
        let names = Set([
          item.key.sort, chart.firstSort(of: item), item[printed: name].map { "\(kind.rawValue)#\($0)" },
        ])
        for case let name? in names { targets[name, default: []].append(item) }
      }
    }
    for kind in [ChartItems.Kind.study, .images, .document, .version] {
      for item in chart[kind] {
        for case let parent? in [parent(.order, of: item), parent(.report, of: item)] {
          sources[parent.key.sort, default: [:]][kind, default: []].append(item)
        }
      }
    }
  }

  var all: [JSONValue] {
    let rest = [chart[.encounter].map(encounter), chart[.order].map(request), imagingStudies, reportsAndDocuments]
    return chart.profile == nil && rest.allSatisfy(\.isEmpty) ? [] : [patient] + rest.joined()
  }

  /// The item that this one names. After a merge, two may have that name: then it is the one from the same chart.
  func parent(_ kind: ChartItems.Kind, of item: RecordItem?) -> RecordItem? {
    guard let item, let link = Self.linkNames[kind], let name = item[printed: link] ?? item["versionOf"],
      let named = targets["\(kind.rawValue)#\(name)"]
    else { return nil }
    return named.first { chart.origin(of: $0) == chart.origin(of: item) } ?? named.first
  }

  func children(_ kind: ChartItems.Kind, of item: RecordItem?) -> [RecordItem] {
    item.flatMap { sources[$0.key.sort]?[kind] } ?? []
  }

  func reference(_ type: String, _ item: RecordItem?) -> JSONValue? { Make.reference(type, item.map(chart.id)) }

  func visit(of item: RecordItem) -> JSONValue? {
    reference("Encounter", parent(.encounter, of: item) ?? parent(.encounter, of: parent(.order, of: item)))
  }

  func resource(_ type: String, id: String, _ fields: KeyValuePairs<String, JSONValue?>) -> JSONValue {
    let subject = type == "Patient" ? nil : Make.reference("Patient", ChartItems.id(ofPatient: chart.patient))
    return JSONValue(fields: ["resourceType": .text(type), "id": .text(id), "subject": subject]).setting(fields)
  }
}
