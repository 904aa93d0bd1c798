internal import Environment
internal import Items

/// A FHIR transaction of 200 to 400 Observations with one code. All refer to the first. The number decides every byte.
struct DrillBundle: Sendable {
  private static let firstURL = "urn:uuid:00000000-0000-4000-8000-000000000000"

  let number: Int

  /// It has at least 50 KiB of noise, so even when packed it goes to the bucket.
  var isLarge: Bool { number % 3 == 0 }
  var query: String { "Observation?code=\(code)" }
  private var code: String { "bundle-\(number)" }

  var values: [String] {
    var random = SeededRandom(seed: UInt64(number))
    return (0..<200 + random.below(201)).map { _ in (0..<(isLarge ? 32 : 1)).map { _ in "\(random.next())" }.joined() }
  }

  var transaction: JSONValue {
    let coding = JSONValue.members(["system": .text("urn:gantry:drill"), "code": .text(code)])
    let request = JSONValue.members(["method": .text("POST"), "url": .text("Observation")])
    let (url, concept) = (JSONValue.text(Self.firstURL), JSONValue.members(["coding": .array([coding])]))
    let entries = values.enumerated().map { place, value in
      let resource = JSONValue.members([
        "resourceType": .text("Observation"), "status": .text("final"), "code": concept, "valueString": .text(value),
        "focus": .array([.members(["reference": url])]),
      ])
      return JSONValue(fields: ["fullUrl": place == 0 ? url : nil, "resource": resource, "request": request])
    }
    return .members(["resourceType": .text("Bundle"), "type": .text("transaction"), "entry": .array(entries)])
  }

  /// Nil if these are exactly its resources.
  func flaw(in found: [JSONValue]) -> String? {
    let values = values
    let first = found.filter { $0["valueString"]?.text == values[0] }.map(\.reference)
    return TrafficFinding.first(of: [
      "has \(found.count) of \(values.count) resources": found.count != values.count,
      "has wrong values": found.compactMap { $0["valueString"]?.text }.sorted() != values.sorted(),
      "has wrong references": found.contains { $0.texts(at: "focus.reference") != first },
    ])
  }
}
