import FHIRModel
import Items
import Testing

struct PatientTracesTests {
  private static let erased = #"{"reference": "Patient/gone", "display": "Zebulon"}"#
  private static let other = #"{"reference": "Patient/gone2"}"#
  private static let patient = #"{"resourceType": "Patient", "id": "gone", "name": [{"family": "Zebulon"}]}"#
  private let traces = PatientTraces(ids: ["gone"])

  private static func observation(of subject: String, by performer: String? = nil) -> String {
    let more = performer.map { #", "performer": [\#($0)]"# } ?? ""
    return #"{"resourceType": "Observation", "status": "final", "code": {"text": "x"}, "subject": \#(subject)\#(more)}"#
  }

  private static func group(_ members: String...) -> String {
    let entries = members.map { #"{"entity": \#($0)}"# }.joined(separator: ", ")
    let div = #"<div xmlns=\"http://www.w3.org/1999/xhtml\">Zebulon</div>"#
    return """
      {"resourceType": "Group", "type": "person", "actual": true, "member": [\(entries)],
       "text": {"status": "generated", "div": "\(div)"}}
      """
  }

  private static func appointment(_ actors: String...) -> String {
    let entries = actors.map { #"{"status": "accepted", "actor": \#($0)}"# }.joined(separator: ", ")
    return #"{"resourceType": "Appointment", "status": "proposed", "participant": [\#(entries)]}"#
  }

  private static func bundle(_ resources: String...) -> String {
    let entries = resources.enumerated().map { #"{"fullUrl": "urn:x:\#($0)", "resource": \#($1)}"# }
    return #"{"resourceType": "Bundle", "type": "collection", "entry": [\#(entries.joined(separator: ", "))]}"#
  }

  @Test(arguments: [
    patient, observation(of: erased), observation(of: erased, by: other), appointment(erased),
    observation(of: #"{"reference": "Patient/gone/_history/2"}"#),
    bundle(patient, observation(of: #"{"reference": "urn:x:0"}"#)),
    #"{"resourceType": "Binary", "contentType": "text/plain", "securityContext": \#(erased)}"#,
  ])
  func aRecordOfThePersonGoesWhole(text: String) throws {
    let resource = try JSONValue(parsing: Array(text.utf8))
    #expect(traces.owns(resource) && traces.isNamed(in: resource))
  }

  @Test(arguments: [
    observation(of: other, by: erased), observation(of: #"{"display": "a baby"}"#, by: erased), group(erased),
    group(erased, other), appointment(erased, other),
    bundle(patient, observation(of: #"{"reference": "urn:x:0"}"#), observation(of: other)),
    bundle(patient, observation(of: other, by: #"{"reference": "urn:x:0", "display": "Zebulon"}"#)),
    #"{"resourceType": "List", "status": "current", "mode": "working", "entry": [{"item": \#(erased)}]}"#,
    #"{"resourceType": "Patient", "id": "twin", "link": [{"type": "seealso", "other": \#(erased)}]}"#,
    #"{"resourceType": "Practitioner", "extension": [{"url": "urn:x:y", "valueReference": \#(erased)}]}"#,
  ])
  func aSharedResourceLosesOnlyThePerson(text: String) throws {
    let resource = try JSONValue(parsing: Array(text.utf8))
    #expect(!traces.owns(resource) && traces.isNamed(in: resource))
    let rest = try #require(traces.removed(from: resource)).compact
    #expect(!rest.contains("Zebulon") && !rest.contains("urn:x:0"))
    #expect(rest.contains("Patient/gone2") == text.contains("Patient/gone2"))
  }

  @Test func anIdThatOnlyBeginsAlikeIsAnotherPatient() throws {
    let resource = try JSONValue(parsing: Array(Self.observation(of: Self.other).utf8))
    #expect(!traces.owns(resource) && !traces.isNamed(in: resource))
  }

  @Test func aResourceThatContainsThePersonCannotLoseThem() throws {
    let text = Self.observation(of: Self.other, by: ##"{"reference": "#gone"}"##).dropLast()
    let resource = try JSONValue(parsing: Array(#"\#(text), "contained": [\#(Self.patient)]}"#.utf8))
    #expect(!traces.owns(resource) && traces.removed(from: resource) == nil)
  }
}
