import Items
import Testing

@testable import Records

@Suite struct LedgerTests {
  private let department = Department()
  private let ada = Department.Visitor(number: "1")
  private let bo = Department.Visitor(number: "2", family: "Birch")
  private let apply = DoubtSettlement.Action.apply(amount: nil, code: nil)

  private var bill: [String] { department.bill(of: ada) }

  /// What a query of revenue adds up: charges, and the payments of insurer and patient.
  private var revenue: [Int] {
    let paid = department.all(Charge.self).filter { $0.paymentStatus == "PAID" }
    let columns: [Charge.Field<Number?>] = [\.chargeAmount, \.insuranceAmount, \.patientResponsibility]
    return columns.map { column in paid.compactMap { $0[column]?.integer }.reduce(0, +) }
  }

  private func tell(_ control: String, _ procedure: String = "CT1^CT chest", price: String = "", number: String = "1")
    async throws
  {
    let segment = control == "CM" || control == "IP" ? "ORC|SC||\(number)||\(control)" : "ORC|\(control)||\(number)"
    let warnings = try await department.send(
      "ORM^O01", ada, segment, Department.request(number, procedure, with: [23: price]))
    #expect(!warnings.contains { $0.hasPrefix("refused") })
  }

  @discardableResult
  private func post(
    _ id: String, _ type: String, _ amount: String, _ code: String = "CT1", with more: [Int: String] = [:]
  ) async throws -> [String] {
    try await department.post(id, type, amount, code: code, to: "1", of: ada, with: more)
  }

  private func price(_ lines: (code: String, amount: String, agent: String?)...) async throws {
    let prices = try lines.map {
      try Price(code: $0.code, amount: Money(typed: $0.amount), agent: $0.agent, isPerMl: $0.agent != nil)
    }
    try await SitePrices(department.table).replace(by: prices)
  }

  private func scan(_ agent: String, ml: Int, number: String = "1", reason: String? = nil) async throws {
    var fact = ["agent": AttributeValue.text(agent), "volumeMl": .number(Number(ml))]
    fact["reviewReason"] = reason.map(AttributeValue.text)
    try await department.scan(number, of: ada) { $0.facts = { _ in [StoredStudy.contrastSort: fact] } }
  }

  @Test(arguments: [false, true])
  func anotherAmountIsACreditAndANewEntry(isPosted: Bool) async throws {
    try await tell("CM", price: "400")
    let first = try #require(department.all(Charge.self).first)
    if isPosted { try await post("7", "CG", "900") } else { try await tell("XO", price: "900") }
    #expect(bill == ["CT1 -400", "CT1 400", "CT1 900"] && department.doubts == [])
    #expect(department.all(Charge.self).first { $0.id == first.id }?.item.attributes == first.item.attributes)
  }

  @Test func aCorrectedReportCorrectsThePriceAndAnotherOneIsDoubted() async throws {
    try await tell("CM", price: "400")
    for (status, price) in [("F", "400"), ("C", "650")] {
      let request = Department.request("1", "CT1^CT chest", result: status, with: [23: price])
      try await department.send("ORU^R01", ada, request, "OBX|1|TX|REPORT||Clear \(price).")
    }
    #expect(bill == ["CT1 -400", "CT1 400", "CT1 650"] && department.doubts == [])
    try await tell("CM", price: "400", number: "2")
    try await department.report("2", for: ada, "Clear.", on: "CT1^CT chest")
    #expect(department.owed(by: ada) == ["CT1 400", "CT1 650"] && department.doubts == [.billedOtherwise])
  }

  @Test func aSchedulerMayRenameAProcedureButItsChangeNeedsAPrice() async throws {
    try await tell("NW", price: "1800")
    let booking = Department.segment("SCH", [2: "S1", 27: "1"])
    for (event, service, price) in [("S12", "7^Thorax", "1800"), ("S14", "8^X-ray", nil)] {
      try await department.send("SIU^\(event)", ada, booking, "AIS|1||\(service)|20231115")
      #expect(department.order("1")?.charge == price)
    }
  }

  @Test func aPostedChargeThatSaysTheSameAddsAndChangesNothing() async throws {
    try await tell("CM", price: "400")
    let before = department.all(Charge.self).map(\.item.attributes)
    #expect(try await post("7", "CG", "400") == [])
    #expect(try await post("7", "CG", "400") == ["FT1-2: it was already billed"])
    #expect(department.all(Charge.self).map(\.item.attributes) == before)
  }

  @Test func aChargeBeforeTheCompletionStandsForTheExamination() async throws {
    try await tell("IP", price: "400")
    try await post("7", "CG", "380")
    try await tell("CM", price: "400")
    #expect(bill == ["CT1 380"] && department.doubts == [])
  }

  @Test func theReadingIsAServiceOfItsOwn() async throws {
    try await tell("CM", price: "400")
    try await post("7", "CG", "80", with: [26: "26"])
    #expect(bill == ["CT1 400", "CT1 80"] && department.doubts == [])
    try await post("7", "CG", "320", with: [26: "TC"])
    #expect(bill == ["CT1 -400", "CT1 320", "CT1 400", "CT1 80"])
    #expect(department.all(Charge.self).compactMap(\.modifiers).sorted() == ["26", "TC"])
  }

  @Test func anotherCodeAtTheSamePriceIsBilledTooAndDoubted() async throws {
    try await tell("CM", price: "150")
    try await post("7", "CG", "150", "DYE")
    #expect(bill == ["CT1 150", "DYE 150"] && department.doubts == [.billedTwice])
    try await department.settle(.billedTwice, apply)
    try await tell("XO", price: "150")
    #expect(bill == ["CT1 -150", "CT1 150", "DYE 150"] && department.doubts == [])
  }

  @Test(arguments: [("71250", "420", true), ("Q9967", "400", false)])
  func onlyASupplyStandsBesideGantrysOwnChargeWithoutADoubt(code: String, amount: String, isDoubt: Bool) async throws {
    try await tell("CM", price: "400")
    try await post("7", "CG", amount, code)
    #expect(bill.count == 2 && department.doubts == (isDoubt ? [.billedTwice] : []))
  }

  @Test(arguments: ["IP", "CM"])
  func aChargeOfZeroDoesNotWipeTheBill(first: String) async throws {
    try await tell(first, price: "400")
    try await post("7", "CG", "0.0000")
    try await tell("CM", price: "400")
    #expect(bill == ["CT1 0", "CT1 400"] && department.doubts == [.billedOtherwise])
  }

  @Test(arguments: ["CG", "PY"], [false, true])
  func anEqualEntryThatNoIdTellsApartIsDoubted(type: String, fromAnother: Bool) async throws {
    try await tell("CM", price: "400")
    for sender in ["RIS", fromAnother ? "DESK" : "RIS"] {
      #expect(department.doubts == [])
      department.sender = sender
      try await post(fromAnother ? "1" : "", type, "50", "Q9967")
    }
    #expect(bill.count == 3 && department.doubts == [.sentTwice])
  }

  @Test func aCreditWithoutItsChargeIsDoubtedUntilThatComes() async throws {
    try await tell("CM", price: "400")
    try await post("7", "CD", "80", "Q9967")
    #expect(department.doubts == [.creditWithoutCharge])
    try await post("7", "CG", "80", "Q9967")
    #expect(department.owed(by: ada) == ["CT1 400"] && department.doubts == [])
  }

  @Test func aCreditThatOvertakesItsChargeEndsTheBillToo() async throws {
    try await tell("CM", price: "400")
    try await post("7", "CD", "400")
    department.delayMs = 600_000
    try await post("7", "CG", "400")
    #expect(bill == ["CT1 -400", "CT1 400"] && department.doubts == [])
  }

  @Test func whatItsSenderHasCreditedIsNotBilledAnew() async throws {
    func report(_ status: String, _ text: String...) async throws {
      let request = Department.request("1", "", result: status, with: [23: ""])
      try await department.deliver(department.write("ORU^R01", ada, [request] + text))
    }
    try await tell("CM", price: "400")
    try await post("7", "CG", "80", with: [26: "26"])
    try await report("X")
    try await post("7", "CD", "80", with: [26: "26"])
    try await report("F", "OBX|1|TX|REPORT||Clear.")
    #expect(department.owed(by: ada) == ["CT1 400"] && department.doubts == [])
  }

  @Test func eachSideMayHaveItsCharge() async throws {
    try await tell("CM")
    for side in ["LT", "RT"] { try await post(side, "CG", "400", with: [26: side]) }
    #expect(bill == ["CT1 400", "CT1 400"] && department.doubts == [])
  }

  @Test(arguments: ["1250", "1250,00", "$1,250.00", "1.250,00 €"])
  func anAmountMayLookAsInASpreadsheet(text: String) throws { #expect(try Money(typed: text).cents == 125_000) }

  @Test func aSecondChargeForTheExaminationIsDoubtedUntilTheFirstIsCredited() async throws {
    try await tell("CM")
    try await post("7", "CG", "400")
    try await post("8", "CG", "900")
    #expect(department.doubts == [.billedOtherwise])
    try await post("7", "CD", "400")
    #expect(bill == ["CT1 -400", "CT1 400", "CT1 900"] && department.doubts == [])
  }

  @Test(arguments: ["NW", "CM"])
  func aPriceDoesNotHoldForAnotherProcedure(first: String) async throws {
    try await tell(first, price: "1800")
    try await tell("XO", "XR1^Chest X-ray")
    try await tell("CM", "XR1^Chest X-ray")
    let credited = first == "CM" ? ["CT1 -1800", "CT1 1800"] : []
    #expect(bill == credited && department.doubts == [.noPrice])
    await #expect(throws: (any Error).self) { try await department.settle(.noPrice, apply) }
    try await department.settle(.noPrice, .apply(amount: "60,50", code: nil))
    #expect(bill == credited + ["XR1 60.5"] && department.doubts == [])
  }

  @Test func aSendersChargeForAnotherProcedureIsDoubted() async throws {
    try await tell("NW")
    try await post("7", "CG", "1800")
    try await tell("XO", "XR1^Chest X-ray")
    try await tell("CM", "XR1^Chest X-ray")
    #expect(bill == ["CT1 1800"] && department.doubts == [.billedOtherwise])
  }

  @Test func aChargeForACancelledOrderIsHeldUntilAPersonBillsIt() async throws {
    for control in ["NW", "CA"] { try await tell(control) }
    for _ in 1...2 { try await post("7", "CG", "400") }
    #expect(bill == [] && department.doubts == [.heldCharge])
    try await department.settle(.heldCharge, apply)
    try await post("7", "CG", "400")
    #expect(bill == ["CT1 400"] && department.doubts == [])
  }

  @Test func aCancellationAfterAChargeIsDoubtedUntilItIsCredited() async throws {
    try await tell("IP")
    try await post("7", "CG", "400")
    try await tell("CA")
    #expect(department.doubts == [.billOfCancelledOrder])
    try await department.settle(.billOfCancelledOrder, apply)
    #expect(bill == ["CT1 -400", "CT1 400"] && department.doubts == [])
  }

  @Test(arguments: ["", "-"])
  func paymentsAndAdjustmentsSettleABillInEitherSign(sign: String) async throws {
    try await tell("CM", price: "400")
    try await post("1", "PY", "\(sign)280", "EFT", with: [14: "PLAN"])
    try await post("2", "AJ", "\(sign)80", "WRITEOFF")
    #expect(revenue == [0, 280, 0])
    for _ in 1...2 { try await post("3", "CO", "\(sign)40", "CASH") }
    #expect(revenue == [400, 280, 40] && department.doubts == [])
    try await post("4", "PY", "\(sign)40", "CASH")
    #expect(department.doubts == [.overpaid])
    try await post("5", "PY", sign == "" ? "-40" : "40", "CASH")
    #expect(revenue == [400, 280, 40] && department.doubts == [])
  }

  @Test(arguments: [true, false])
  func aRefundEndsTheRevenueOrIsADoubt(isCancelled: Bool) async throws {
    try await tell("CM", price: "400")
    try await post("1", "PY", "400", "CASH")
    if isCancelled {
      try await department.send("ORU^R01", ada, Department.request("1", "", result: "X", with: [23: ""]))
    }
    try await post("2", "PY", "-400", "CASH")
    #expect(revenue == [isCancelled ? 0 : 400, 0, 0] && department.doubts == (isCancelled ? [] : [.refunded]))
  }

  @Test func aMissingPriceIsADoubtAgainWhenItsOrderComesBack() async throws {
    try await price(("MR1", "500", nil))
    try await tell("CM")
    try await department.send("ORU^R01", ada, Department.request("1", "", result: "X", with: [23: ""]))
    #expect(department.doubts == [])
    try await department.send(
      "ORU^R01", ada, Department.request("1", "", result: "F", with: [23: ""]), "OBX|1|TX|REPORT||Clear.")
    #expect(department.doubts == [.noPrice])
  }

  @Test func paymentsStayWithTheirPatientUnderAClosedCopyOfTheOrder() async throws {
    try await tell("CM", price: "400")
    try await post("1", "PY", "400", "CASH")
    try await department.send("ADT^A45", bo, "MRG|1^^^WARD^MR", "ORC|XO||1")
    #expect(bill == ["CASH 0", "CT1 -400", "CT1 400"] && department.bill(of: bo) == ["CT1 400"])
    for entry in department.all(Charge.self) {
      #expect(department.all(Order.self).filter { $0.id == entry.orderId }.map(\.patientID) == [entry.patientID])
    }
    #expect(department.patient("1")?.doubtKinds == [.overpaid] && department.doubts == [.overpaid])
  }

  @Test func aPriceListPricesWhatTheSenderDoesNot() async throws {
    try await price(("ct1", "300", nil))
    try await tell("CM")
    try await tell("CM", price: "400", number: "2")
    try await tell("CM", "MR1^MR knee", number: "3")
    #expect(bill == ["CT1 300", "CT1 400"] && department.doubts == [.noPrice])
    try await price(("CT1", "350", nil), ("MR1", "500", nil))
    try await tell("XO")
    try await department.settle(.noPrice, apply)
    #expect(bill == ["CT1 300", "CT1 400", "MR1 500"] && department.doubts == [])
  }

  @Test func withoutAPriceListAnOrderWithoutAPriceIsNoDoubt() async throws {
    try await tell("CM")
    try await scan("Omnipaque", ml: 80)
    #expect(bill == [] && department.doubts == [])
  }

  @Test(arguments: [true, false])
  func contrastIsBilledOnceTheOrderIsCompleted(imagesComeFirst: Bool) async throws {
    try await price(("Q1", "0.50", "omnipaque"), ("Q2", "0.75", "Omnipaque 350"))
    try await tell(imagesComeFirst ? "NW" : "CM", price: "400")
    try await scan("OMNIPAQUE 350", ml: 80)
    try await tell("CM", price: "400")
    try await post("7", "CG", "60", "Q2")
    #expect(bill == ["CT1 400", "Q2 60"] && department.doubts == [])
  }

  @Test func contrastUnderTheSendersOwnCodeIsDoubted() async throws {
    try await price(("Q1", "0.50", "Omnipaque"))
    try await tell("CM", price: "400")
    try await scan("Omnipaque", ml: 80)
    try await post("7", "CG", "55", "2550")
    #expect(department.doubts == [.billedTwice, .contrastBilledTwice])
    try await department.settle(.contrastBilledTwice, apply)
    #expect(department.owed(by: ada) == ["2550 55", "CT1 400"] && department.doubts == [])
  }

  @Test func contrastFollowsItsImages() async throws {
    try await price(("Q1", "0.50", "Omnipaque"))
    try await tell("CM", price: "400")
    try await scan("Omnipaque", ml: 80)
    try await scan("Omnipaque", ml: 100, reason: "the volumes differ")
    #expect(bill == ["CT1 400", "Q1 -40", "Q1 40"] && department.doubts == [.unpricedContrast])
    await #expect(throws: (any Error).self) { try await department.settle(.unpricedContrast, apply) }
    try await department.settle(.unpricedContrast, .apply(amount: "50", code: nil))
    try await tell("XO", price: "400")
    #expect(bill == ["CT1 400", "Q1 -40", "Q1 40", "Q1 50"] && department.doubts == [])
  }

  @Test func anAgentWithoutAPriceIsADoubt() async throws {
    try await price(("Q1", "0.50", "Omnipaque"))
    try await tell("CM", price: "400")
    try await scan("Gadovist", ml: 8)
    #expect(department.doubts == [.unpricedContrast])
    try await department.settle(.unpricedContrast, .apply(amount: "90", code: "G1"))
    #expect(bill == ["CT1 400", "G1 90"])
  }

  @Test(arguments: ["1,200", "1.200", "-5", "", "0.125", "1,234,50"])
  func anAmountWithTwoMeaningsIsRefused(text: String) {
    #expect(throws: (any Error).self) { try Money(typed: text) }
  }
}
