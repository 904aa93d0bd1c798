import ItemFiles
import Testing

/// How a bulk put reads its files.
@Suite struct StrictRecordTests {
  private static let good: String = #"{"Item":{"id":{"S":"}\"{\\"}}}"#

  private func strictly(_ file: String, as format: FileFormat = .json) -> [String] {
    read(file.utf8) { format.strictReader(of: $0, compression: .none) }
  }

  @Test func lineEndsDoNotSeparateRecords() {
    let file: String = "\r\n{\"Item\":\r\n {\"id\":\r{\"S\":\"a\"}}\n} \(Self.good)\(Self.good)\n\t\n\(Self.good)"
    expect(strictly(file), begin: [#"2 {"id":{"S":"a"}}"#, "5 {", "5 {", "7 {"])
  }

  @Test(arguments: [
    (#"{"Item":{"id":{"S":"a"},"#, "Unexpected token"), (#"{"Item":{"id":{"S":"a}}}"#, "Unexpected token"),
    ("[]", "Unexpected token"), (#"{"Item":{},"id":1}"#, "Unexpected top-level field"), ("{}", "Expected 'Item'"),
    (#"{"Item":{},"Item":{}}"#, "Expected character"), (#"{"Item":null}"#, "Expected character"),
    (#"{"Item":{"a":{"N":"secret"}}}"#, "Expected a valid numeric"),
    (#"{"Item":{"a":{"Text":"secret"}}}"#, "Expected DynamoDB type"),
    (#"{"Item":{"a":{"B":"?"}}}"#, "Expected a binary"), (#"{"Item":{"a":{"B":"????"}}}"#, "Expected a binary"),
    (#"{"Item":{},"ConditionExpression":true}"#, "Expected a quoted"),
  ])
  func aMalformedRecordEndsItsFile(record: String, cause: String) {
    let shown: [String] = strictly("\(Self.good)\n\(record)\n\(Self.good)\n")
    expect(shown, begin: ["1 {", cause])
    #expect(shown.last?.hasSuffix("will not be processed") == true && !shown.joined().contains("secret"))
  }

  @Test func aFileThatIsCutOffSaysSo() {
    for count: Int in [1, 6] { expect(strictly(String(Self.good.dropLast(count))), begin: ["Unexpected end of item"]) }
  }

  @Test func aRefusedOrLongRecordCostsOnlyItself() {
    let long: String = #"{"Item":{"a":{"S":""# + String(repeating: "x", count: 8 << 20) + #""}}"#
    let refused: String = #"{"Item":{"a":{"SS":[]}}}"#
    expect(strictly("\(refused)\n\(long)}\n\(Self.good)"), begin: ["1 One or more", "2 The record is longer", "3 {"])
    expect(strictly("\(long)\n\(Self.good)}"), begin: ["Unexpected token, or a record over"])
  }

  @Test(arguments: ["{Item:{a:b}}", "{Item:{},Other:1.}", "{Item:{},Item:{}}", "{}"])
  func aMalformedIonRecordEndsItsFile(record: String) {
    let shown: [String] = strictly("{Item:{a:1.}}\n\(record)\n{Item:{a:2.}}", as: .ion)
    #expect(shown.count == 2 && shown[1].hasSuffix("will not be processed"), "\(shown)")
  }
}
