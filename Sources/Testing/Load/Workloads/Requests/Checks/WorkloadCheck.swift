internal import Items
internal import PartiQL
internal import Settings
internal import TableKit

/// Fills each template many times, and refuses the workload if the service would refuse one of these requests.
struct WorkloadCheck {
  private static let requestSamples = 200
  private static let itemSamples = 200

  let workload: RequestWorkload
  let file: String
  let designs: [TableDesign]

  /// Returns the tables that the workload uses, each with a line that names it.
  func run() throws(SettingsError) -> [String: Int] {
    var tables: [String: Int] = [:]
    for (place, group) in workload.groups.enumerated() {
      try checkItems(of: place)
      tables[group.table] = group.line
    }
    for step in workload.patterns.flatMap(\.steps) {
      for sample in step.request.samples(workload.values, count: Self.requestSamples) {
        for place in try check(JSONValue(filled: sample), of: step) { tables[place.table] = step.line }
      }
    }
    return tables
  }

  private func refusal(_ line: Int, _ message: String) -> SettingsError {
    SettingsError(file: file, line: line, message)
  }

  private func checkItems(of place: Int) throws(SettingsError) {
    let group = workload.groups[place]
    var keys: Set<[AttributeValue]> = []
    // The first items, and the first change of each combined value.
    var numbers = Set(0..<min(group.count, Self.itemSamples))
    var stride = group.count
    for value in group.combined {
      stride /= workload.values[value].numbers.count
      numbers.insert(stride % group.count)
    }
    for number in numbers.sorted() {
      let item = workload.item(number, of: place, seed: 1, isCheck: true)
      let part = RequestPart(table: group.table, json: .members(["Item": JSONValue(filled: item)]))
      let key: [AttributeValue]?
      do { key = try part.place(among: designs).key } catch { throw refusal(group.line, error.message) }
      if let key, !keys.insert(key).inserted {
        throw refusal(group.line, "two items get the same key; use {number} in it, or every value of 'for'")
      }
    }
  }

  private func check(_ request: JSONValue, of step: AccessPattern.Step) throws(SettingsError) -> [RequestPart.Place] {
    let parts = RequestPart.all(in: request)
    if let fault = Self.fault(of: request, step.operation, parts: parts.count) { throw refusal(step.line, fault) }
    if parts.count > 1, Set(parts.compactMap { (try? $0.statement())?.isSelect }).count > 1 {
      throw refusal(step.line, "the statements of one request must all read or all write")
    }
    var places: [RequestPart.Place] = []
    for part in parts {
      let place: RequestPart.Place
      do {
        place = try part.place(among: designs, in: step.operation)
      } catch {
        // Only the run shows the types and the order of values from answers.
        guard step.usesAnswers, ["type", "bound"].contains(where: { error.message.contains($0) }) else {
          throw refusal(part.line(of: error.member) ?? step.line, error.message)
        }
        guard let table = part.table.isEmpty ? (try? part.statement())?.table : part.table else { continue }
        place = RequestPart.Place(table: table)
      }
      if place.key != nil, !step.usesAnswers, places.contains(place) {
        throw refusal(
          part.line(of: "Key") ?? step.line,
          "the request can name one item twice; draw different keys with 'vary' in a repeat, or with a value of 'other'"
        )
      }
      places.append(place)
    }
    return places
  }

  private static func fault(of request: JSONValue, _ operation: DataOperation, parts: Int) -> String? {
    guard (1...operation.itemsMax).contains(parts) else {
      return "\(operation.rawValue) takes 1 to \(operation.itemsMax) items, but can have \(parts)"
    }
    if operation == .query, request["KeyConditionExpression"] == nil, request["KeyConditions"] == nil {
      return "a Query needs a KeyConditionExpression"
    }
    let (segment, segments) = (request["Segment"]?.integer, request["TotalSegments"]?.integer)
    if segment != nil || segments != nil, segment ?? .max >= segments ?? 0 {
      return "Segment and TotalSegments go together, and Segment must be the smaller one"
    }
    let isProjected = request["ProjectionExpression"] != nil || request["AttributesToGet"] != nil
    if let select = request["Select"]?.text, isProjected != (select == "SPECIFIC_ATTRIBUTES") {
      return "a projection and Select: SPECIFIC_ATTRIBUTES go together"
    }
    return nil
  }
}
