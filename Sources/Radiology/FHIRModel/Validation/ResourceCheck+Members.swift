internal import Items

/// The rules of FHIR's JSON format.
extension ResourceCheck {
  /// Returns the bits of the elements that the object has.
  mutating func members(of object: JSONValue, _ type: FHIRType) -> UInt64 {
    var (values, companions): (UInt64, UInt64) = (0, 0)
    for field in object.fields where !isFull {
      guard let member = type.members[field.name] else {
        reportUnknown(field.name, in: type)
        continue
      }
      let bit = member.element.bit
      let (same, other) = member.isCompanion ? (companions, values) : (values, companions)
      if member.isCompanion { companions |= bit } else { values |= bit }
      steps.append((member.name, nil))
      if same & bit != 0 || other & bit != 0 && member.partner(in: object) == nil {
        report("structure", "\(member.element.label) occurs more than once. Give only one.")
      } else {
        occurrences(field.value, of: member, in: object)
      }
      steps.removeLast()
    }
    return values | companions
  }

  private mutating func occurrences(_ given: JSONValue, of member: FHIRMember, in object: JSONValue) {
    guard case .array(let values) = given else {
      if member.element.isArray {
        return report("structure", "This element can repeat. Use an array, also for one value.")
      }
      guard member.isCompanion else { return value(given, of: member) }
      return self.object(given, member.type, hasValue: member.partner(in: object) != nil)
    }
    guard member.element.isArray else {
      return report("structure", "This element has one value. Give it without an array.")
    }
    guard !values.isEmpty else { return report("structure", "An array cannot be empty. Leave the element out.") }
    let partner = member.partner(in: object)
    if member.isCompanion, values.count > partner?.elements?.count ?? .max {
      return report("structure", "_\(member.name) is longer than \(member.name). Align the two with null.")
    }
    for (index, each) in values.enumerated() where !isFull {
      steps[steps.count - 1].index = index
      let hasPartner = partner?[index].map { $0 != .null } ?? false
      if hasPartner, case .null = each { continue }
      if member.isCompanion { self.object(each, member.type, hasValue: hasPartner) } else { value(each, of: member) }
    }
  }

  private mutating func reportUnknown(_ bytes: [UInt8], in type: FHIRType) {
    // A name that does not look like one may be a misplaced value.
    let isName = (1...64).contains(bytes.count) && bytes.allSatisfy { $0.isLetter || $0.is("_") }
    let choice = type.elements.first { $0.isChoice && bytes.starts(with: $0.name.utf8) }
    let allowed = choice.map { $0.types.map($0.memberName) } ?? type.elements.map(\.label)
    report(
      "structure", "\(type.name) has no such element in FHIR R4. Use one of: \(allowed.joined(separator: ", ")).",
      at: isName ? bytes[...].decoded : nil)
  }
}

extension FHIRMember {
  /// `_given` for `given`, and the reverse.
  fileprivate func partner(in object: JSONValue) -> JSONValue? {
    type.primitive == nil ? nil : object.member(isCompanion ? name : "_" + name)
  }
}
