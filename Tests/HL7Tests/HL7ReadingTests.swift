import HL7
import ServiceKit
import Testing

@testable import Gateway
@testable import Records
@testable import Senders

private func header(_ set: String = "") -> String { "MSH|^~\\&|A|B|C|D|20240304||ADT^A08|1|P|2.5||||||\(set)\r" }

private func field(_ bytes: [UInt8], declared: String = "") throws -> HL7Value {
  try HL7Message(Array("\(header(declared))NTE|".utf8) + bytes, characterSet: nil)["NTE"][1]
}

@Suite struct HL7ReadingTests {
  @Test func framesAreFoundAtEverySplit() {
    let bytes: [UInt8] = Array("\r\n\u{B}one\u{1C}\rnoise\u{B}cut\u{B}MSH|t\u{B}w\u{1C}o\u{1C}\u{B}open".utf8)
    for cut: Int in 0...bytes.count {
      var framer: MLLPFramer = MLLPFramer()
      let events: [MLLPFramer.Event] = framer.take(Array(bytes[..<cut])) + framer.take(Array(bytes[cut...]))
      #expect(events == [.frame(Array("one".utf8)), .frame(Array("MSH|t\u{B}w\u{1C}o".utf8))])
    }
  }

  @Test func aFrameInAnHTTPRequestIsNotRead() {
    var framer: MLLPFramer = MLLPFramer()
    let events: [MLLPFramer.Event] = "POST / HTTP/1.1\r\n\r\n\u{B}one\u{1C}\r".utf8.flatMap { framer.take([$0]) }
    #expect(events == [.foreign(reason: "the connection begins with HTTP")])
  }

  @Test(arguments: [
    (#"\F\\S\\R\\T\\E\"#, #"|^~&\"#), (#"M\XFC\ller"#, "Müller"), (#"M\XC3BC\ller"#, "Müller"),
    (#"M\XC3\\XBC\ller"#, "Müller"), (#"M\X00FC\ller"#, "Müller"), (#"\H\a\N\\.br\b\.sp 2\c"#, "a\nb\nc"),
    (#"C:\scans\T\more\"#, #"C:\scans&more\"#), (#"\E\F\E\"#, #"\F\"#), (#"a\X000d\\X0A\b"#, "a\nb"),
    (#"a\X0D0A\\X0D\\X00FC\"#, "a\n\nü"), (#"\X00\\XFC\"#, "ü"), (#"\X81\"#, #"\X81\"#),
  ])
  func escapesAreResolved(raw: String, text: String) throws { #expect(try field(Array(raw.utf8)).text == text) }

  @Test func characterSetsAreDecodedBeforeFieldsAreSplit() throws {
    #expect(try field([0x83, 0x7C], declared: "ISO IR14").text == "ポ")
    #expect(try field([0x83, 0x7C] + Array("\\T\\".utf8), declared: "ISO IR14").text == "ポ&")
    #expect(try field([0xA3], declared: "8859/2").text == "Ł")
    let fault: HL7Fault? = #expect(throws: HL7Fault.self) { try field([0x7C, 0xFC], declared: "UNICODE UTF-8") }
    #expect(fault?.place == HL7Place("NTE", field: 2))
  }

  @Test func aSenderChoosesItsDelimiters() throws {
    let message: HL7Message = try HL7Message(Array("MSH#$*!%#A\rPID#a|b$c%d*e!F!".utf8), characterSet: nil)
    let value: HL7Value = message["PID"][1]
    #expect([value[1].text, value[2, 2].text, value.repetitions[1].text] == ["a|b", "d", "e#"])
  }

  @Test func aLineFeedBetweenCarriageReturnsIsText() throws {
    let batch: HL7Batch = HL7Batch(Array("\(header())OBX|one\ntwo|F\nNTE|x\r".utf8))
    let message: HL7Message = try HL7Message(batch.messages[0], characterSet: nil)
    #expect([message["OBX"][1].text, message["NTE"][1].text] == ["one\ntwo", "x"])
  }

  @Test func timesAreReadInTheirZone() throws {
    let berlin: HL7Zone = try #require(HL7Zone(named: "Europe/Berlin"))
    let cases: [String: String?] = [
      "202401151200": "2024-01-15T11:00:00.000Z", "20240715120000.25": "2024-07-15T10:00:00.250Z",
      "202410270230": "2024-10-27T00:30:00.000Z", "202403310230": "2024-03-31T01:30:00.000Z",
      "202403310300": "2024-03-31T01:00:00.000Z", "202407151200-0330": "2024-07-15T15:30:00.000Z", "20230229": nil,
      "2024-07-15": nil, "202407151": nil, "202407151260": nil, "": nil,
    ]
    for (text, time): (String, String?) in cases { #expect(HL7Time(text, in: berlin)?.preciseISO == time, "\(text)") }
    #expect(HL7Zone(named: "Europe") == nil)
  }

  /// A row for each present state and a column for each wanted one: allowed, late or illegal.
  @Test(arguments: [(1, "aaaaa laaaa llaaa lllai iiiia"), (-1, "aaaaa laaaa llaal lllal lllla")])
  func anOrderNeverGoesBack(laterByMs: Int, table: String) {
    let rows: [String] = OrderState.allCases.map { (present: OrderState) in
      OrderState.allCases.map { "\(present.step(to: $0, laterByMs: laterByMs))".prefix(1) }.joined()
    }
    #expect(rows.joined(separator: " ") == table)
  }

  @Test func aNetworkHoldsItsAddresses() throws {
    let network: SenderNetwork = try #require(SenderNetwork("10.1.16.0/20"))
    #expect(["10.1.31.9", "::ffff:10.1.16.1", "10.1.32.0", "::1"].map(network.contains) == [true, true, false, false])
    #expect(["10.1", "10", "10.0.0.0/33", "ward", ""].allSatisfy { SenderNetwork($0) == nil })
  }

  @Test func aDayThatStartsLaterRepeatsTheSameMessages() {
    let whole: [SyntheticMessage] = Array(SyntheticDay(seed: 1, startMs: 0).prefix(600))
    let rest: [[UInt8]] = whole.filter { $0.visit >= 20 }.map(\.bytes)
    #expect(SyntheticDay(seed: 1, startMs: 20 * 60_000).prefix(rest.count).map(\.bytes) == rest)
    #expect(whole.allSatisfy { $0.timeMs < ($0.visit + SyntheticVisit.lengthMax) * SyntheticVisit.intervalMs })
  }
}
