internal import DatastoreKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// The filters and the order of SearchImageSets.
struct ImageSetCriteria: Sendable {
  private typealias Filter = (field: ImageSetField, range: ClosedRange<String>)

  private var filters: [Filter] = []
  private(set) var order = ImageSetField.updatedAt
  private(set) var isDescending = true

  init(_ request: BodyMembers) throws {
    if let list = request.json["filters"] {
      guard let elements = list.elements else { throw WebError.invalid("filters must be a list.") }
      filters = try elements.map {
        try Self.filter(BodyMembers($0, of: "A filter", taking: ["operator", "values"]))
      }
    }
    guard let json = request.json["sort"] else { return }
    let sort = try BodyMembers(json, of: "sort", taking: ["sortField", "sortOrder"])
    order = ImageSetField(rawValue: try sort.choice("sortField", of: ImageSetField.ordered.map(\.rawValue))) ?? order
    isDescending = try sort.choice("sortOrder", of: ["ASC", "DESC"]) == "DESC"
  }

  var sort: JSONValue {
    .members(["sortField": .text(order.rawValue), "sortOrder": .text(isDescending ? "DESC" : "ASC")])
  }
  var question: String { filters.map { "\($0.field.rawValue) \($0.range) " }.joined() + sort.compact }

  func range(of field: ImageSetField) -> ClosedRange<String>? { filters.first { $0.field == field }?.range }

  /// Without a series, it tells whether any series of the study can match.
  func matches(study: DICOMSet, series: SeriesRecord?) -> Bool {
    filters.allSatisfy { $0.field.value(study: study, series: series).map($0.range.contains) ?? true }
  }

  private static func filter(_ request: BodyMembers) throws -> Filter {
    let values = try (request.json["values"]?.elements ?? []).map(value)
    if try request.choice("operator", of: ["EQUAL", "BETWEEN"]) == "EQUAL" {
      guard values.count == 1 else { throw WebError.invalid("EQUAL takes one value.") }
      return (values[0].field, values[0].text...values[0].text)
    }
    guard values.count == 2, values[0].field == values[1].field, ImageSetField.ordered.contains(values[0].field) else {
      throw WebError.invalid("BETWEEN takes two values of createdAt, of updatedAt, or of DICOMStudyDateAndTime.")
    }
    guard values[0].text <= values[1].text else { throw WebError.invalid("BETWEEN takes the lower bound first.") }
    return (values[0].field, values[0].text...values[1].text)
  }

  private static func value(_ json: JSONValue) throws -> (field: ImageSetField, text: String) {
    let members = try BodyMembers(json, of: "A filter's value", taking: ImageSetField.allCases.map(\.rawValue))
    let fields = ImageSetField.allCases.filter { members.has($0.rawValue) }
    guard fields.count == 1 else { throw WebError.invalid("A filter's value has exactly one member.") }
    return (fields[0], try fields[0].value(asked: members))
  }
}
