internal import FHIRModel

/// Hands out the parameters of a query, and reads those that all kinds of search have.
struct SearchOptions: Sendable {
  private static let cursorName = "_cursor"
  /// They may change from page to page.
  private static let pageNames = [cursorName, "_count", "_total", "_totalMethod", "_summary"]

  private let path: String
  private let isLenient: Bool
  private var unread: SearchQuery.Parameters
  private var count = SearchLimits.defaultCount
  private var isSummary = false
  private var asksForTotal: Bool?
  private(set) var used: SearchQuery.Parameters = []
  private(set) var warnings: [FHIRIssue] = []
  private(set) var after: SearchPosition?

  var pageSize: Int { isSummary ? 0 : count }
  /// Nil if the total is wanted where it is cheap.
  var wantsTotal: Bool? { pageSize == 0 ? true : asksForTotal }

  init(_ parameters: SearchQuery.Parameters, path: String, _ isLenient: Bool) throws {
    (unread, self.path, self.isLenient) = (parameters, path, isLenient)
    let (count, bytes, nameBytes) = (SearchLimits.parametersMax, SearchLimits.queryBytesMax, SearchLimits.nameBytesMax)
    let own = parameters.filter { $0.name != Self.cursorName }
    guard own.count <= count, own.reduce(0, { $0 + $1.value.utf8.count }) <= bytes else {
      throw FHIRRefusal.tooCostly("A search may have \(count) parameters, and \(bytes >> 10) KiB of values. Split it.")
    }
    guard own.allSatisfy({ $0.name.utf8.count <= nameBytes }) else {
      throw FHIRRefusal.invalid("The name of a parameter has over \(nameBytes) bytes.")
    }
  }

  /// Nil without `_type`.
  mutating func takeTypes() throws -> [IndexedType]? {
    var names = Set<String>()
    for parameter in unread where parameter.name == "_type" {
      try use(parameter) { _ in names.formUnion(try parameter.value.parts(at: ",").map { try IndexedType($0).name }) }
    }
    unread.removeAll { $0.name == "_type" }
    return names.isEmpty ? nil : IndexedType.all.filter { names.contains($0.name) }
  }

  mutating func takeRest(_ read: (_ name: String, _ value: String) throws -> Void) throws {
    for (name, value) in unread {
      try use((name, value)) { if try !$0.readOption(name, value) { try read(name, value) } }
    }
    unread = []
  }

  mutating func checkCursor(keyCount: Int) throws {
    guard let cursor = used.last(where: { $0.name == Self.cursorName })?.value else { return }
    after = SearchPosition(cursor: cursor, of: identity)
    guard after?.keys.count == keyCount else {
      throw FHIRRefusal.invalid("The parameter '_cursor' is not from this search. Follow the link 'next' as it is.")
    }
  }

  func next(after position: SearchPosition) -> SearchQuery.Parameters {
    used.filter { $0.name != Self.cursorName } + [(Self.cursorName, position.cursor(of: identity))]
  }

  /// Clients may reorder the parameters of a link, or drop repeats.
  private var identity: String {
    let parameters = used.filter { !Self.pageNames.contains($0.name) }.map { "\($0.name)=\($0.value)" }
    return ([path] + Set(parameters).sorted()).joined(separator: "&")
  }

  private mutating func use(_ parameter: (name: String, value: String), _ read: (inout Self) throws -> Void) throws {
    do {
      guard !parameter.value.isEmpty else { throw SearchFault.unsupported("has no value.") }
      try read(&self)
      used.append(parameter.name == "_count" ? (parameter.name, String(count)) : parameter)
    } catch let fault as SearchFault {
      let issue = fault.issue(of: parameter.name)
      guard isLenient, case .unsupported = fault else { throw FHIRRefusal(400, [issue]) }
      warnings.append(FHIRIssue(issue.code, issue.text + " It was ignored."))
    }
  }

  /// False if the parameter is no option.
  private mutating func readOption(_ name: String, _ value: String) throws -> Bool {
    switch (name, value) {
    case ("_count", _):
      guard let wanted = Int(value), wanted >= 0 else { throw SearchFault.expected("a whole number from 0") }
      count = min(wanted, SearchLimits.countMax)
    case ("_total", "none"): asksForTotal = false
    case ("_total", "accurate"), ("_total", "estimate"), ("_totalMethod", "count"): asksForTotal = true
    case ("_total", _): throw SearchFault.expected("none, estimate or accurate")
    case ("_summary", "count"): isSummary = true
    case ("_contained", "false"), (Self.cursorName, _): break
    case ("_contained", _), ("_summary", _), ("_totalMethod", _), ("_elements", _), ("_type", _):
      throw SearchFault.unsupported("is not supported here, or not with this value.")
    case ("_offset", _), ("_page", _), ("page", _):
      throw SearchFault.unsupported("is not supported. Follow the link 'next' of each page.")
    default: return false
    }
    return true
  }
}
