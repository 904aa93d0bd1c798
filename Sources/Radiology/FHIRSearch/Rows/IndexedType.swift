internal import FHIRModel
internal import Settings

struct IndexedParameter: Sendable {
  let type: String
  let definition: SearchParameter
  let slot: SearchSlot
  let components: [SearchSlot]

  var code: String { definition.code }
  /// The table `resources` serves it.
  var isID: Bool { code == "_id" }

  func mayRefer(to type: String) -> Bool {
    definition.targets.isEmpty || definition.targets.contains(type)
  }
}

/// The parameters of a resource type. Their slots follow from the order of the definitions, and are stored.
struct IndexedType: Sendable {
  static let all = zip(Definitions.r4.resourceTypes, 1...).map(Self.init)
  static let named = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0) })

  let name: String
  let parameters: [IndexedParameter]
  let references: [IndexedParameter]
  /// Has each reference of a resource, also those that no parameter finds.
  let allLinks: SearchSlot

  private init(name: String, number: UInt8) {
    var bitCount = 0
    func slot(_ kind: SearchParameter.Kind) -> SearchSlot {
      guard bitCount < Int.bitWidth else { fatalError("\(name) has more search parameters than a row has bits.") }
      defer { bitCount += 1 }
      return SearchSlot(type: number, kind: kind, bits: 1 << bitCount)
    }
    let served = Definitions.r4.searchParameters(of: name).filter { $0.kind != .special && $0.code != "phonetic" }
    parameters = served.map { definition in
      let components = definition.components.map { slot($0.kind) }
      return IndexedParameter(
        type: name, definition: definition, slot: components.last ?? slot(definition.kind), components: components)
    }
    (self.name, allLinks) = (name, slot(.reference))
    references = parameters.filter { $0.definition.kind == .reference }
  }

  init(_ name: String) throws {
    guard let type = Self.named[name] else { throw SearchFault.unsupported("names an unknown resource type.") }
    self = type
  }

  subscript(code: String) -> IndexedParameter? { parameters.first { $0.code == code } }

  /// - Parameter others: more names that the user may have meant.
  func parameter(_ code: String, or others: [String] = []) throws -> IndexedParameter {
    if let parameter = self[code] { return parameter }
    let nearest = NearestName.of(String(code.prefix(SearchLimits.nameBytesMax)), among: parameters.map(\.code) + others)
    let advice = nearest.map { "Did you mean '\($0)'?" } ?? "The capability statement at /metadata lists them."
    throw SearchFault.unsupported("names none of the supported search parameters of \(name). \(advice)")
  }

  func reference(_ code: String, to target: String? = nil) throws -> IndexedParameter {
    let found = try parameter(code)
    guard found.definition.kind == .reference else {
      throw SearchFault.unsupported("needs a reference, but \(name)'s '\(code)' is none.")
    }
    if let target, try !found.mayRefer(to: Self(target).name) {
      throw SearchFault.unsupported("cannot match: \(name)'s '\(code)' never refers to \(target).")
    }
    return found
  }
}
