package import FHIRModel
package import Items
package import TimeZones

/// A search whose parameters were checked.
package struct SearchQuery: Sendable {
  package typealias Parameters = [(name: String, value: String)]

  static let optionNames = ["_count", "_sort", "_total", "_include", "_revinclude", "_summary", "_elements", "_type"]
  /// fhirclient sends the modifiers of an earlier release.
  private static let sortSigns = ["_sort": "", "_sort:asc": "", "_sort:desc": "-"]

  /// All types that the matches depend on. Nil stands for any.
  package private(set) var types: Set<String>?
  package private(set) var hasCriteria = false
  private(set) var branches: [TypeSearch] = []
  private(set) var everything: EverythingSearch?
  private(set) var includes: [IncludeRule] = []
  private(set) var options: SearchOptions

  /// - Parameters:
  ///   - type: nil searches all types.
  ///   - zone: the site's.
  package init(
    type: String?, compartment: ResourceKey? = nil, parameters: Parameters, base: String, zone: TimeZoneRules = .utc,
    isLenient: Bool = false
  ) throws {
    var options = try SearchOptions(parameters, path: "\(compartment?.description ?? "")/\(type ?? "")", isLenient)
    var reader = CriteriaReader(links: SearchLinks(base: base), zone: zone)
    self.options = options
    if let type, IndexedType.named[type] == nil { throw FHIRRefusal(404, "not-found", "R4 has no such resource type.") }
    let searched = try type.map { [try IndexedType($0)] } ?? options.takeTypes() ?? IndexedType.all
    branches =
      try compartment.map { try Self.branches(searched, in: $0, reader) } ?? searched.map { TypeSearch(type: $0) }
    try options.takeRest { try read($0, $1, &reader) }
    for (index, branch) in branches.enumerated() {
      branches[index].criteria += DateBracket.criteria(for: options.used, of: branch.type, in: zone)
    }
    try options.checkCursor(keyCount: branches[0].order.count)
    (self.options, types) = (options, reader.joinedTypes.union(branches.map(\.type.name)))
  }

  package init(
    everythingOf owner: ResourceKey, parameters: Parameters, base: String, zone: TimeZoneRules = .utc,
    isLenient: Bool = false
  ) throws {
    var options = try SearchOptions(parameters, path: "\(owner)/$everything", isLenient)
    var search = try EverythingSearch(of: owner, types: options.takeTypes(), links: SearchLinks(base: base))
    try options.takeRest { try search.read($0, $1, in: zone) }
    try options.checkCursor(keyCount: 1)
    (self.options, everything) = (options, search)
  }

  /// The value of a parameter that finds this Identifier.
  package static func token(of identifier: JSONValue) -> String {
    func escaped(_ value: JSONValue?) -> String {
      (value?.text ?? "").unicodeScalars.map { #"\|,$"#.unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }.joined()
    }
    return "\(escaped(identifier["system"]))|\(escaped(identifier["value"]))"
  }

  private static func branches(_ types: [IndexedType], in owner: ResourceKey, _ reader: CriteriaReader) throws
    -> [TypeSearch]
  {
    guard Definitions.r4.compartments[owner.type] != nil else {
      throw FHIRRefusal.unsupported("\(owner.type) has no compartment. Search by a reference instead.")
    }
    let branches = try types.compactMap { type in
      try reader.membership(in: owner, of: type).map { TypeSearch(type: type, criteria: [$0]) }
    }
    guard !branches.isEmpty else {
      throw FHIRRefusal.unsupported(
        "This type is not in the compartment of \(owner.type). Search by a reference instead.")
    }
    return branches
  }

  /// A parameter that fails for one type changes none.
  private mutating func read(_ name: String, _ value: String, _ reader: inout CriteriaReader) throws {
    let searched = branches.map(\.type)
    if let sign = Self.sortSigns[name] {
      let keys = try searched.map { type in try value.parts(at: ",").map { try SearchOrder(sign + $0, of: type) } }
      for index in branches.indices { branches[index].order += keys[index] }
      guard branches[0].order.count <= SearchLimits.sortKeysMax else {
        throw SearchFault.invalid("has over \(SearchLimits.sortKeysMax) keys.")
      }
    } else if ["_include", "_revinclude"].contains(name.parts(at: ":")[0]) {
      let (values, links) = (value.parts(at: ","), reader.links)
      guard includes.count + values.count <= SearchLimits.parametersMax else {
        throw SearchFault.invalid("has over \(SearchLimits.parametersMax) values.")
      }
      includes += try values.map { try IncludeRule(name, $0, searched: searched.map(\.name), links: links) }
    } else {
      let criteria = try searched.map { try reader.criterion(name, value, of: $0) }
      for index in branches.indices { branches[index].criteria.append(criteria[index]) }
      hasCriteria = true
    }
  }
}
