import Synchronization
import Testing

@testable import Records

/// Statuses and a sender's own order decide what is newer. `HIS` has the right time.
@Suite struct SenderOrderTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")

  private var procedure: String? { department.order("1")?.procedureDescription }

  private func order(_ control: String, _ side: String, from sender: String, behindMs: Int = 0) -> [UInt8] {
    department.sender = sender
    department.delayMs = behindMs
    let request = Department.request("1", "K\(side)^Knee \(side)")
    return department.write("ORM^O01", ada, [control == "SC" ? "ORC|SC||1||SC" : "ORC|\(control)||1", request])
  }

  @Test(arguments: ["HIS", "RIS"], [false, true])
  func aChangeFollowsTheNewOrderWhateverTheClocksSay(sender: String, overtakes: Bool) async throws {
    let messages = [order("NW", "left", from: "HIS"), order("XO", "right", from: sender, behindMs: 120_000)]
    for message in overtakes ? messages.reversed() : messages {
      #expect(try await !department.deliver(message).contains { $0.hasPrefix("refused") })
    }
    #expect(procedure == "Knee right" && department.doubts == [])
  }

  @Test func aNewOrderThatIsSentAgainDoesNotUndoItsChange() async throws {
    for control in ["NW", "XO"] {
      try await department.deliver(order(control, control == "NW" ? "left" : "right", from: "HIS"))
    }
    let warnings = try await department.deliver(order("NW", "left", from: "HIS"))
    #expect(procedure == "Knee right" && warnings == ["OBR: the message is late; what a later one said stays"])
  }

  @Test func aSendersOwnOrderCountsAlsoAfterAnotherHasSpoken() async throws {
    try await department.deliver(order("NW", "left", from: "HIS"))
    let first = order("XO", "both", from: "HIS")
    try await department.deliver(order("XO", "left", from: "HIS"))
    try await department.deliver(order("XO", "right", from: "RIS"))
    #expect(try await department.deliver(first).count == 1)
    #expect(procedure == "Knee right" && department.doubts == [])
  }

  @Test func betweenSendersTheLaterArrivalCountsAndAnEarlierClockIsADoubt() async throws {
    try await department.deliver(order("NW", "both", from: "HIS"))
    try await department.deliver(order("XO", "left", from: "HIS"))
    let warnings = try await department.deliver(order("XO", "right", from: "RIS", behindMs: 120_000))
    #expect(procedure == "Knee right" && department.doubts == [.disputedOrder] && warnings.count == 1)
    #expect(department.all(Doubt.self).first?.doubtDetail?.contains("was Knee left, is Knee right") == true)
  }

  @Test(arguments: [("RIS", 600_000), ("HIS", 0)])
  func aChangeWithTheTimeOfTheNewOrderIsNotTakenForIt(sender: String, behindMs: Int) async throws {
    try await department.deliver(order("NW", "both", from: "HIS"))
    try await department.deliver(order("XO", "left", from: "DESK", behindMs: 60_000))
    try await department.deliver(order("XO", "both", from: sender, behindMs: behindMs))
    #expect(department.doubts == [.disputedOrder])
  }

  @Test func aStatusMessageThatUndoesAnotherSendersChangeIsADoubt() async throws {
    try await department.deliver(order("NW", "left", from: "HIS"))
    try await department.deliver(order("XO", "right", from: "HIS"))
    try await department.deliver(order("SC", "left", from: "RIS"))
    #expect(department.doubts == [.disputedOrder])
  }

  @Test func aChangeThatRepeatsItsSendersOldSideIsADoubt() async throws {
    try await department.deliver(order("NW", "left", from: "HIS"))
    try await department.deliver(order("SC", "left", from: "DESK"))
    try await department.deliver(order("XO", "right", from: "DESK"))
    #expect(department.doubts == [])
    try await department.deliver(order("XO", "left", from: "HIS"))
    #expect(department.doubts == [.disputedOrder])
  }

  private func alert(_ text: String, in control: String, from sender: String) async throws {
    department.sender = sender
    try await department.send("ORM^O01", ada, control, Department.request("1", with: [13: text]))
  }

  @Test(arguments: [("ORC|XO||1", "RIS"), ("ORC|SC||1||IP", "RIS"), ("ORC|SC||1||IP", "HIS")])
  func anotherSenderOrAStatusAddsAnAlert(control: String, sender: String) async throws {
    try await alert("Pacemaker", in: "ORC|NW||1", from: "HIS")
    for _ in 1...2 { try await alert("Claustrophobia", in: control, from: sender) }
    #expect(department.order("1")?.medicalAlerts == "Pacemaker; Claustrophobia" && department.doubts == [])
  }

  @Test func aNewOrderThatArrivesLastAddsItsAlert() async throws {
    try await alert("Claustrophobia", in: "ORC|XO||1", from: "RIS")
    try await alert("Pacemaker", in: "ORC|NW||1", from: "HIS")
    #expect(department.order("1")?.medicalAlerts == "Claustrophobia; Pacemaker")
  }

  @Test(arguments: ["HIS", "RIS"])
  func deletingAnotherSendersAlertIsADoubt(sender: String) async throws {
    try await alert("Pacemaker", in: "ORC|NW||1", from: "HIS")
    try await alert("\"\"", in: "ORC|XO||1", from: sender)
    #expect(department.order("1")?.medicalAlerts == nil)
    #expect(department.doubts == (sender == "HIS" ? [] : [.disputedOrder]))
  }

  @Test func aCancellationFromAClockThatIsBehindCounts() async throws {
    try await department.send("ORM^O01", ada, "ORC|SC||1||IP")
    department.sender = "HIS"
    department.delayMs = 120_000
    try await department.send("ORM^O01", ada, "ORC|CA||1")
    #expect(department.order("1")?.orderStatus == .cancelled && department.doubts == [.disputedOrder])
  }

  @Test(arguments: ["RIS", "HIS"])
  func aCorrectedBirthDateFromSuchAClockIsAppliedAndDoubted(sender: String) async throws {
    try await department.send("ADT^A04", ada, "PV1||O")
    department.sender = sender
    department.delayMs = 120_000
    let warnings = try await department.send("ADT^A08", .init(number: "1", born: "19700201"))
    #expect(department.patient("1")?.dateOfBirth == "1970-02-01" && warnings.count == 1)
    #expect(department.doubts == [.disputedIdentity])
  }

  @Test func aLateUpdateOfThePatientGetsAWarning() async throws {
    let late = department.write("ADT^A08", .init(number: "1", family: "Birch"), [])
    try await department.send("ADT^A08", ada)
    #expect(try await department.deliver(late) == ["PID: the message is late; what a later one said stays"])
    #expect(department.patient("1")?.lastName == "Alder" && department.doubts == [])
  }

  @Test func theTimesOfAnEarlierReleaseStillKeepALateMessageOut() async throws {
    try await department.deliver(order("NW", "both", from: "HIS"))
    let late = order("XO", "left", from: "HIS")
    try await department.deliver(order("XO", "right", from: "HIS"))
    department.store.items.withLock { $0 = $0.mapValues { $0.filter { $0.key != "senderTimes" } } }
    #expect(try await department.deliver(late).count == 1 && procedure == "Knee right")
  }

  @Test func ofTwoSendersCorrectionsTheLaterArrivalCountsInDoubt() async throws {
    try await department.report("1", for: ada, "First.")
    try await department.report("1", for: ada, "Second.", as: "C")
    department.sender = "VOICE"
    department.delayMs = 600_000
    try await department.report("1", for: ada, "Third.", as: "C")
    #expect(department.storedReport("1")?.findingsText == "Third." && department.doubts == [.disputedReport])
    department.delayMs = 600_000
    try await department.report("1", for: ada, "Fourth.", as: "C")
    #expect(department.storedReport("1")?.findingsText == "Fourth." && department.doubts == [])
  }
}
