internal import FHIRModel
internal import FHIRSearch
internal import WebService

/// The search of a conditional write or reference. Escapes and the order of parameters make no difference.
struct SearchCondition: Hashable {
  private struct Criterion: Hashable {
    let name: String
    let value: String
  }

  let type: String
  private let criteria: Set<Criterion>

  init(_ type: String, _ query: QueryPairs) { (self.type, criteria) = (type, Set(query.map(Criterion.init))) }

  /// - Parameter text: a query. Some clients put the type or a whole URL before it.
  init(_ type: String, text: String) throws {
    self.init(type, try WebHead.pairs(in: text.cut(at: "=").0.contains("?") ? text.cut(at: "?").1 : text))
  }

  /// Nil for a plain reference.
  init?(reference: String) throws {
    guard reference.utf8.contains(UInt8(ascii: "?")), Definitions.r4.isResourceType(reference.cut(at: "?").0) else {
      return nil
    }
    try self.init(reference.cut(at: "?").0, text: reference)
  }

  /// A criterion that is lost on the way would make a write hit another resource.
  func query(base: String) throws -> SearchQuery {
    let query = try SearchQuery(type: type, parameters: criteria.map { ($0.name, $0.value) }, base: base)
    guard query.hasCriteria, !criteria.contains(where: \.value.isEmpty) else {
      throw FHIRRefusal.invalid("Name the resource by its id, or by search parameters with values.")
    }
    return query
  }
}
