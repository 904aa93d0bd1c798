package import Items

extension Definitions {
  /// Throws a ``FHIRRefusal`` with the resource's first faults. The time is linear in its size.
  ///
  /// - Parameter path: Replaces the type at the start of each issue's path.
  package func validate(_ resource: JSONValue, at path: String? = nil) throws {
    try ResourceCheck.run(resource, at: path, entersResources: true)
  }

  /// Validates a Bundle without the resources in it.
  package func validateEnvelope(_ bundle: JSONValue) throws {
    try ResourceCheck.run(bundle, at: nil, entersResources: false)
  }
}

/// One walk through a resource. The JSON reader bounds its depth.
struct ResourceCheck {
  private static let issuesMax = 20

  let root: String
  let entersResources: Bool
  /// The way from the root to the value in hand.
  var steps: [(name: String, index: Int?)] = []
  var contained = ContainedResources()
  private(set) var issues: [FHIRIssue] = []

  var isFull: Bool { issues.count >= Self.issuesMax }

  fileprivate static func run(_ resource: JSONValue, at path: String?, entersResources: Bool) throws {
    var check = Self(
      root: path ?? FHIRNode(resource: resource)?.typeName ?? "Resource", entersResources: entersResources)
    check.resource(resource, isContained: false)
    guard check.issues.isEmpty else { throw FHIRRefusal(400, check.issues) }
  }

  mutating func report(_ code: String, _ text: String, at child: String? = nil) {
    guard !isFull else { return }
    let names: [String?] = steps.map { step in step.index.map { "\(step.name)[\($0)]" } ?? step.name }
    issues.append(FHIRIssue(code, text, at: ([root] + names + [child]).compactMap { $0 }.joined(separator: ".")))
  }

  mutating func resource(_ value: JSONValue, isContained: Bool) {
    guard let node = FHIRNode(resource: value) else {
      return report(
        "structure", "A resource is a JSON object whose resourceType is a type of FHIR R4, such as Patient.")
    }
    if isContained {
      contained.current = steps.last?.index
      defer { contained.current = nil }
      return object(value, node.type)
    }
    let (outer, before) = (contained, issues.count)
    contained = ContainedResources(in: value)
    object(value, node.type)
    if issues.count == before { reportUnusedResources() }
    contained = outer
  }

  /// - Parameter hasValue: The object is the companion of a primitive value, so an id is enough.
  mutating func object(_ value: JSONValue, _ type: FHIRType, hasValue: Bool = false) {
    guard case .object(let fields) = value else {
      return report(
        "structure", "Use a JSON object here, of the type \(type.primitive == nil ? type.name : "Element").")
    }
    if fields.isEmpty || fields.count == 1 && !hasValue && value["id"] != nil {
      return report("structure", "ele-1: An element needs a value or children. Leave an empty one out.")
    }
    let before = issues.count
    let missing = type.required & ~members(of: value, type)
    if missing != 0 {
      for element in type.elements where missing & element.bit != 0 {
        report("required", "\(type.name) needs the element \(element.label).", at: element.name)
      }
    }
    // On a faulty structure, invariants would only repeat the fault in other words.
    guard issues.count == before else { return }
    for rule in type.invariants where rule.expression.evaluate(FHIRNode(value, type)).single?.bool == false {
      report("invariant", "\(rule.key): \(rule.text).")
    }
  }
}
