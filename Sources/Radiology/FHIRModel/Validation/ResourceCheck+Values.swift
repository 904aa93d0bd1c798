internal import Items

extension ResourceCheck {
  mutating func value(_ value: JSONValue, of member: FHIRMember) {
    if case .null = value { return report("structure", "A value cannot be null. Leave it out.") }
    if let format = member.type.primitive { return primitive(value, format, of: member) }
    if member.type.isAnyResource {
      if entersResources { resource(value, isContained: member.name == "contained") }
      return
    }
    let before = issues.count
    object(value, member.type)
    guard issues.count == before else { return }
    if member.type.name == "Reference" { reference(value, targets: member.element.targets) }
    if let codes = member.element.codes { concept(value, codes) }
  }

  private mutating func primitive(_ value: JSONValue, _ format: PrimitiveFormat, of member: FHIRMember) {
    if let fault = format.fault(in: value) { return report("value", fault) }
    guard case .string(let text) = value else { return }
    if let codes = member.element.codes, codes.systems[text] == nil {
      report("code-invalid", "This code is not allowed here. \(codes.advice)")
    }
    if format == .uri || format == .url || format == .canonical { contained.note(link: text[...]) }
    guard format == .xhtml else { return }
    do {
      for link in try NarrativeScan(text).links { contained.note(link: link) }
    } catch {
      report("invariant", error.rawValue)
    }
  }

  private mutating func concept(_ value: JSONValue, _ codes: RequiredCodes) {
    let codings = value["coding"]?.elements ?? []
    // An extension can say why the code is absent.
    if codings.isEmpty, value["extension"] != nil { return }
    for coding in codings {
      guard case .string(let code) = coding["code"], let system = codes.systems[code] else { continue }
      if coding["system"]?.text ?? system == system { return }
    }
    let systems = Set(codes.systems.values).sorted().joined(separator: " or ")
    report("code-invalid", "This element needs a coding of the system \(systems). \(codes.advice)")
  }
}
