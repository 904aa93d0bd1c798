/// Builds the types from the embedded tables.
struct TypeLoader {
  private(set) var types: [String: FHIRType] = [:]
  private var valueSets: [String: RequiredCodes] = [:]
  /// The base of each type that is not filled yet.
  private var unfilled: [String: String] = [:]
  private var elements = Dictionary(grouping: DefinitionRow.all(in: "elements")) { $0[0] }
  private let invariants = Dictionary(grouping: DefinitionRow.all(in: "invariants")) { $0[0] }

  init() {
    // Only JSON has this member, so the definitions lack it.
    elements["Resource"]?.insert(DefinitionRow(cells: ["Resource", "resourceType", "rs", "code"]), at: 0)
    for row in DefinitionRow.all(in: "codes") {
      for code in row.list(2) {
        valueSets[row[0], default: RequiredCodes(name: row[0])].systems[Array(code.utf8)] = row[1]
      }
    }
    for row in DefinitionRow.all(in: "types") {
      let kind: FHIRType.Kind = row.choice(2)
      types[row[0]] = FHIRType(kind == .profile ? row[1] : row[0], kind)
      unfilled[row[0]] = row[1]
    }
    for name in types.keys { fill(name) }
  }

  private func named(_ name: String) -> FHIRType {
    guard let type = types[name] else { fatalError("FHIR's definitions lack the type \(name).") }
    return type
  }

  private mutating func fill(_ name: String) {
    guard let baseName = unfilled.removeValue(forKey: name) else { return }
    fill(baseName)
    let type = named(name)
    if let base = types[baseName] {
      (type.base, type.elements, type.members) = (base, base.elements, base.members)
      (type.invariants, type.required) = (base.invariants, base.required)
    }
    for row in elements[name] ?? [] { add(row, to: type) }
    for row in invariants[name] ?? [] {
      type.invariants.append(FHIRInvariant(key: row[1], expression: FHIRPath(row[2]), text: row[3]))
    }
  }

  private func add(_ row: DefinitionRow, to owner: FHIRType) {
    guard owner.elements.count < UInt64.bitWidth else { fatalError("\(owner.name) has too many elements.") }
    let (isChoice, flags) = (row[1].hasSuffix("[x]"), Array(row[2]))
    let element = FHIRElement(
      name: isChoice ? String(row[1].dropLast(3)) : row[1], bit: 1 << owner.elements.count, isChoice: isChoice,
      isRequired: flags.contains("r"), isArray: flags.contains("a"), isSummary: flags.contains("s"),
      isModifier: flags.contains("m"), types: row.list(3).map(named), codes: valueSets[row[4]], targets: row.list(5))
    owner.elements.append(element)
    if element.isRequired { owner.required |= element.bit }
    // What XML writes as a tag or an attribute cannot have extensions.
    let isPlain = ["Resource.resourceType", "Element.id", "Extension.url"].contains("\(row[0]).\(row[1])")
    for type in element.types {
      let member = FHIRMember(element, type, isCompanion: false)
      owner.members[Array(member.name.utf8)] = member
      guard type.primitive != nil, !isPlain else { continue }
      owner.members[Array("_\(member.name)".utf8)] = FHIRMember(element, type, isCompanion: true)
    }
  }
}
