import FHIRModel
import Items
import Testing

struct ResourceValidationTests {
  @Test func aRefusalHasThePathAndTheRule() throws {
    for rule in try RuleCase.all(in: "bad-resources") {
      let parts = rule.expected.split(separator: " ", maxSplits: 1).map(String.init)
      try expectOneFault(in: rule.given, at: parts[0], saying: parts[1])
    }
  }

  @Test func aNarrativeIsWellFormedAndRunsNoCode() throws {
    for rule in try RuleCase.all(in: "bad-narratives") {
      let div = #"<div xmlns=\"http://www.w3.org/1999/xhtml\">\#(rule.given)</div>"#
      let patient = #"{"resourceType": "Patient", "text": {"status": "generated", "div": "\#(div)"}}"#
      try expectOneFault(in: patient, at: "Patient.text.div", saying: rule.expected)
    }
  }

  @Test func valuesHaveTheFormatOfTheirType() throws {
    for rule in try RuleCase.all(in: "bad-values") {
      let values = try JSONValue(parsing: Array(rule.expected.utf8))
      for value in try #require(values.elements) { try expectRefusal(of: value, as: rule.given) }
    }
    try expectRefusal(of: .text(String(repeating: "a", count: (1 << 20) + 1)), as: "String")
  }

  private func expectRefusal(of value: JSONValue, as type: String) throws {
    let member = #"{"url": "http://example.org/x", "value\#(type)": \#(value.compact)}"#
    let patient = #"{"resourceType": "Patient", "extension": [\#(member)]}"#
    try expectOneFault(in: patient, at: "Patient.extension[0].value\(type)")
  }

  private func expectOneFault(in text: String, at path: String, saying words: String? = nil) throws {
    let resource = try JSONValue(parsing: Array(text.utf8))
    let comment = Comment(rawValue: String(text.prefix(500)))
    let refusal = try #require(throws: FHIRRefusal.self, comment) { try Definitions.r4.validate(resource) }
    let paths = refusal.issues.map(\.path)
    try #require(paths == [path], comment)
    #expect(refusal.status == 400, comment)
    #expect(!refusal.description.contains("Zebulon"), comment)
    if let words { #expect(refusal.issues[0].text.contains(words), comment) }
  }
}
