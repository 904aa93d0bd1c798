import ImageKit
import Items
import Testing

@Suite struct ImageRuleTests {
  private func sequence(_ items: String...) -> String { #"{"vr":"SQ","Value":[\#(items.joined(separator: ","))]}"# }
  private func text(_ value: String) -> String { #"{"vr":"UI","Value":["\#(value)"]}"# }

  private func evidence(of study: String, _ instance: String) -> String {
    let references = #"{"00081199":\#(sequence(#"{"00081155":\#(text(instance))}"#))}"#
    return #"{"0020000D":\#(text(study)),"00081115":\#(sequence(references))}"#
  }

  private func note(_ code: String, scheme: String = "DCM", more: String) throws -> RejectionNote? {
    let title = sequence(#"{"00080100":\#(text(code)),"00080102":\#(text(scheme))}"#)
    let json =
      #"{"00080016":\#(text("1.2.840.10008.5.1.4.1.1.88.59")),"0020000D":\#(text("1")),"0040A043":\#(title),\#(more)}"#
    return RejectionNote(try DICOMSet(parsing: Array(json.utf8)))
  }

  @Test func onlyTheFourTitlesReject() throws {
    let own = #""0040A375":\#(sequence(evidence(of: "1", "1.1")))"#
    for code in ["113001", "113037", "113038", "113039"] { #expect(try note(code, more: own)?.instances == ["1.1"]) }
    #expect(try note("113000", more: own) == nil)
    #expect(try note("113037", scheme: "99LOCAL", more: own) == nil)
  }

  @Test func aNoteRejectsOnlyInItsOwnStudy() throws {
    let both = #""0040A375":\#(sequence(evidence(of: "1", "1.1"), evidence(of: "2", "2.1")))"#
    let copy = #""0040A525":\#(sequence(evidence(of: "2", "2.9")))"#
    #expect(try note("113037", more: both)?.reachesOtherStudies == true)
    let copied = try #require(try note("113037", more: "\(both),\(copy)"))
    #expect(copied.instances == ["1.1"] && !copied.reachesOtherStudies)
  }

  @Test func laterEditsWinAndNullRemoves() {
    var old = DICOMSet()
    old.set(.studyDescription, "LO", [.text("knee")])
    old.set(.studyID, "SH", [.text("7")])
    var new = DICOMSet()
    new.set(.studyDescription, "LO", [.text("hip")])
    let forth = AttributeEdits(from: old, to: new, in: DICOMTag.ofStudy)
    let back = AttributeEdits(from: new, to: old, in: DICOMTag.ofStudy)
    #expect(old.edited(by: forth).elements == new.elements)
    #expect(old.edited(by: .joining(forth, nil, back)).elements == old.elements)
    #expect(AttributeEdits.joining(nil, AttributeEdits()) == nil)
  }

  @Test(arguments: [
    ("DA", "20240229", "2024-02-29"), ("DS", "-0.50", "1,5"), ("IS", "12", "1.5"), ("US", "65535", "65536"),
    ("CS", "HEAD_2", "head"), ("LO", "Łoś", "a\\b"), ("SH", "1234567890123456", "12345678901234567"),
    ("UI", "1.2.3", "1..2"), ("LT", "a\\b\nc", "\u{1B}"), ("TM", "0830", "8:30"), ("PN", "A^B=C", "A=B=C=D"),
  ])
  func aValueMustSuitItsVR(vr: String, good: String, bad: String) throws {
    var set = DICOMSet()
    set.set(.studyID, vr, try #require(DICOMValue.values([good], vr: vr)))
    #expect(set.texts(.studyID) == [good])
    #expect(DICOMValue.values([bad], vr: vr) == nil)
  }
}
