internal import FHIRModel

/// One value of `_include` or `_revinclude`.
struct IncludeRule: Sendable {
  fileprivate let step: SQL
  fileprivate let iterates: Bool

  init(_ name: String, _ value: String, searched: [String], links: SearchLinks) throws {
    let (words, parts) = (name.parts(at: ":", splits: 1), value.parts(at: ":"))
    iterates = words.count == 2
    guard !iterates || ["iterate", "recurse"].contains(words[1]) else { throw SearchFault.modifier }
    let (isReverse, target) = (words[0] == "_revinclude", try parts.dropFirst(2).first.map { try IndexedType($0).name })
    var references = try Self.references(parts, to: target)
    if !iterates {
      let targets = searched.filter { $0 == target ?? $0 }
      references = references.filter { isReverse ? targets.contains(where: $0.mayRefer) : searched.contains($0.type) }
      guard !references.isEmpty || value == "*" || parts[1] == "*" && searched.contains(parts[0]) else {
        throw SearchFault.unsupported("does not start at the searched type. For included resources, add :iterate.")
      }
    }
    let slots = references.map(\.slot)
    step = isReverse ? links.referrers(by: slots, toType: target) : links.targets(by: slots, ofType: target)
  }

  private static func references(_ parts: [String], to target: String?) throws -> [IndexedParameter] {
    if parts == ["*"] { return IndexedType.all.flatMap(\.references) }
    guard (2...3).contains(parts.count) else {
      throw SearchFault.expected("TYPE:PARAMETER, TYPE:PARAMETER:TARGET or *")
    }
    let source = try IndexedType(parts[0])
    return parts[1] == "*" ? source.references : [try source.reference(parts[1], to: target)]
  }
}

extension [IncludeRule] {
  /// All resources that the rules add to these matches, or a refusal.
  func included(with matches: [SearchHit], on session: SearchSession) throws -> [SearchHit] {
    var (rules, newest, included) = (self, matches, [SearchHit]())
    for _ in 0...SearchLimits.includeRoundsMax + 1 where included.count <= SearchLimits.includedMax {
      if rules.isEmpty || newest.isEmpty { return included }
      let start: SQL = "SELECT unnest(\(list: newest.map(\.position.serial))) AS serial"
      let reached = rules.map { SearchLinks.follow($0.step, from: start) }.union
      let known = (matches + included).map(\.position.serial)
      newest = try SerialSet("\(reached) EXCEPT SELECT unnest(\(list: known))")
        .hits(limit: SearchLimits.includedMax + 1, on: session)
      included += newest
      rules = rules.filter(\.iterates)
    }
    throw FHIRRefusal.tooCostly(
      """
      The page includes over \(SearchLimits.includedMax) resources, or over \(SearchLimits.includeRoundsMax) levels. \
      Lower _count, or search for these resources themselves.
      """)
  }
}
