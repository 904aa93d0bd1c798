internal import CallAnalysis
internal import Client
internal import Items

extension Attempt {
  init(_ sent: WaitingCall, named name: CallName, items: [ItemName]) {
    self.init(call: name, kind: sent.kind, tables: sent.tables, items: items)
    noteSender(of: sent)
    expressions = sent.expressions
    let members = sent.body.requestMembers
    let conditions = members.filter { $0.name == "ConditionExpression" || $0.name == "Expected" }
    let names = members.filter { !conditions.isEmpty && $0.name == "ExpressionAttributeNames" }
    condition = (conditions + names).map(\.value.compact).joined()
    pinned = Set(sent.parts.flatMap(\.pinnedNames))
    hasRequestToken = sent.body["ClientRequestToken"] != nil
    isEventual =
      kind == .read && !sent.operation.contains("Transact")
      && !members.contains { $0.name == "ConsistentRead" && $0.value.bool == true }
    let form = members.flatMap { name, value -> [String] in
      switch name {
      case "Item", "AttributeUpdates": value.fields.map { String(decoding: $0.name, as: UTF8.self) }
      case "ExpressionAttributeNames": value.fields.compactMap(\.value.text)
      case "IndexName", "Statement": [value.compact]
      default: name.hasSuffix("Expression") ? [value.compact] : []
      }
    }
    // `ORDER#7` and `USER#7` are different kinds of item.
    let prefixes = items.flatMap(\.key.fields).compactMap {
      $0.value["S"]?.text?.split(separator: "#").dropLast().first
    }
    let words = (form + tables + prefixes.map(String.init)).map { $0.filter { !$0.isNumber } }
    group = ([sent.operation] + Set(words).sorted()).joined(separator: " ")
  }

  /// What calls of any service tell.
  mutating func noteSender(of sent: WaitingCall) {
    digest = sent.body.hashValue
    source = sent.source
    let sparedNames = (sent.request.header("x-gantry-spare") ?? "").split(separator: ",")
    spared = sparedNames.compactMap { FailureKind(rawValue: String($0)) }
  }

  mutating func note(_ response: HTTPResponse) {
    guard kind != .read || response.status != 200 else { return noteItems(response) }
    let answer = (try? JSONValue(parsing: response.body)) ?? .null
    hasRecords = answer["Records"]?.elements?.isEmpty == false
    let reasons = answer["CancellationReasons"]?.elements ?? []
    showsItem = failure == nil && ([answer] + reasons).contains { ($0["Attributes"] ?? $0["Item"]) != nil }
    guard response.status != 200 else { return }
    let type = answer["__type"]?.text?.split(separator: "#").last.map(String.init) ?? "status \(response.status)"
    let codes = [type] + reasons.compactMap { $0["Code"]?.text }
    error = codes.contains { $0.hasPrefix(Self.failedCondition) } ? Self.failedCondition : type
    let message = (answer["message"] ?? answer["Message"])?.text
    errorTexts = [error, type, message].compactMap { $0 }.filter { !$0.isEmpty }
  }

  /// Keys that the command has asked for do not count, because it may log them for each attempt.
  private mutating func noteItems(_ response: HTTPResponse) {
    guard items.count != 1, response.body.count <= 64 << 10, let answer = try? JSONValue(parsing: response.body) else {
      return
    }
    let read = answer["Items"]?.elements ?? (answer["Responses"]?.fields ?? []).flatMap { $0.value.elements ?? [] }
    guard read.count > 1 else { return }
    let words = (read + items.map(\.key)).flatMap { Set($0.texts.flatMap(SteadyWords.words)) }.filter { $0.count > 1 }
    itemMarks = Dictionary(grouping: words) { $0.hashValue }.filter { $0.value.count == 1 }.map(\.key)
  }
}

extension JSONValue {
  /// Of a request and its parts, without those inside items.
  fileprivate var requestMembers: [(name: String, value: JSONValue)] {
    if let elements { return elements.flatMap(\.requestMembers) }
    return fields.flatMap { field in
      let name = String(decoding: field.name, as: UTF8.self)
      let holdsValues = ["Item", "Key", "Keys", "ExpressionAttributeValues", "Parameters"].contains(name)
      return [(name, field.value)] + (holdsValues ? [] : field.value.requestMembers)
    }
  }
}
